package io.quorate.consensus.audit;

import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.Optional;

/**
 * Records changes in the audit log. May be called from any thread; never blocks or throws.
 *
 * <p>The HTTP layer records each request once, with its outcome. Other code adds an entry only for what the
 * request's entry does not cover: for example, the change to each server in a bulk operation, or a change that no
 * request caused.
 */
@FunctionalInterface
public interface Audit {

    /** Discards all records. */
    Audit NONE = (type, key, requester, message) -> {};

    /**
     * Records one change.
     *
     * @param type the API name of the change, such as {@code begin-downtime}
     * @param key the affected server, if any
     * @param requester the requester; empty if there is none or it is unknown
     * @param message the outcome, in one sentence without secrets
     */
    void record(String type, Optional<InstanceKey> key, String requester, String message);

    /**
     * Records one change with the arguments that the timeline needs to describe it. An implementation that cannot
     * store arguments drops them.
     *
     * @param arguments values that the message does not contain, such as a downtime's reason; no secrets
     */
    default void record(
            String type, Optional<InstanceKey> key, String requester, String message, Map<String, String> arguments) {
        record(type, key, requester, message);
    }
}
