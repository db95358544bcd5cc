package io.quorate.service.api.v2;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.util.List;
import java.util.Optional;

@ApiDoc("The result of a takeover or failover.")
public record TakeoverDocument(
        @ApiDoc("The recovery's UID; GET /api/v2/recoveries/{uid}/steps returns its timeline.")
        String uid,

        Optional<CostDocument> cost,
        @ApiDoc("The new primary.") String promoted,
        @ApiDoc("Servers that were changed.") List<String> participants,

        @ApiDoc("Errors after the new primary became writable.")
        List<String> errors) {

    @ApiDoc("A planned takeover of a cluster's primary.")
    public record TakeoverRequest(
            @ApiDoc("host:port of the replica to promote; chosen automatically if omitted.")
            Optional<String> target,

            @ApiDoc("Point the old primary at the new one, but leave its replication stopped.")
            Optional<Boolean> leaveStopped,

            @ApiDoc("The plan ID from a dry run; the request is refused if the plan has changed.")
            Optional<String> planId) {}

    @ApiDoc("A request to fail over a cluster as if its primary were dead.")
    public record FailoverRequest(
            @ApiDoc("host:port of the direct replica to promote; chosen automatically if omitted.")
            Optional<String> target,

            @ApiDoc("The plan ID from a dry run; the request is refused if the plan has changed.")
            Optional<String> planId) {}

    /** @param result the result of a successful takeover */
    public static TakeoverDocument of(String uid, RecoveryRecord.Result result) {
        return new TakeoverDocument(
                uid,
                result.cost().map(CostDocument::of),
                result.successor().map(InstanceKey::toString).orElse(""),
                result.participants().stream().map(InstanceKey::toString).toList(),
                result.errors());
    }
}
