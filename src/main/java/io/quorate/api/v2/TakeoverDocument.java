package io.quorate.api.v2;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.util.List;
import java.util.Optional;

/** What came of the replacement of a primary. */
@Says("The result of a takeover or failover.")
public record TakeoverDocument(
        @Says("The recovery's UID; GET /api/v2/recoveries/{uid}/steps returns its timeline.")
        String uid,

        @Says("The new primary.") String promoted,
        @Says("Servers that were changed.") List<String> participants,

        @Says("Errors after the new primary became writable.")
        List<String> errors) {

    /** A planned takeover. */
    @Says("A planned takeover of a cluster's primary.")
    public record TakeoverRequest(
            @Says("host:port of the replica to promote; chosen automatically if omitted.")
            Optional<String> target,

            @Says("Point the old primary at the new one, but leave it stopped.")
            Optional<Boolean> leaveStopped,

            @Says("The plan ID from a dry run; the request is refused if the plan has changed.")
            Optional<String> planId) {}

    /** A replacement by force. */
    @Says("The replacement of a cluster's primary as if it were dead.")
    public record FailoverRequest(
            @Says("host:port of the direct replica to promote; chosen automatically if omitted.")
            Optional<String> target,

            @Says("The plan ID from a dry run; the request is refused if the plan has changed.")
            Optional<String> planId) {}

    /** @param result of a successful one */
    public static TakeoverDocument of(String uid, RecoveryRecord.Result result) {
        return new TakeoverDocument(
                uid,
                result.successor().map(InstanceKey::toString).orElse(""),
                result.participants().stream().map(InstanceKey::toString).toList(),
                result.errors());
    }
}
