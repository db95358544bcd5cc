package io.quorate.consensus.raft.linearizability;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.Optional;

/**
 * One operation as its client saw it, from the first attempt to the last response. Retries with the same request ID are
 * part of it. If one operation returns at the instant at which another is called, they count as concurrent.
 *
 * @param id unique in the history
 * @param client the logical client, which runs one operation at a time
 * @param node the node of the last attempt
 * @param key the register
 * @param value the new value of a write or compare-and-set
 * @param expected the value that a compare-and-set expects; empty if it expects the key to have no value
 * @param callTime the start, in nanoseconds on the test's monotonic clock
 * @param returnTime when the response arrived or the client gave up, on the same clock
 * @param readValue the result of an answered read; empty if the key had no value
 * @param applied whether an answered compare-and-set found the expected value; true for all other operations
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
@JsonPropertyOrder({"id", "client", "node", "op", "key", "value", "expected", "call", "return", "result", "read"})
public record Operation(
        long id,
        String client,
        String node,
        @JsonProperty("op") Kind kind,
        String key,
        Optional<String> value,
        Optional<String> expected,
        @JsonProperty("call") long callTime,
        @JsonProperty("return") long returnTime,
        Result result,
        @JsonProperty("read") Optional<String> readValue,
        boolean applied) {

    public enum Kind {
        @JsonProperty("read")
        READ,
        @JsonProperty("write")
        WRITE,
        @JsonProperty("cas")
        CAS,
        @JsonProperty("delete")
        DELETE
    }

    /** What the client knows about the outcome. */
    public enum Result {
        /** The client received a response. */
        @JsonProperty("ok")
        OK,
        /** The operation had no effect and never will. */
        @JsonProperty("no")
        NO,
        /** Not answered: the operation may take effect at any time after its call, or never. */
        @JsonProperty("unknown")
        UNKNOWN
    }

    public Operation {
        if (returnTime < callTime) {
            throw new IllegalArgumentException(
                    "operation " + id + " returns at " + returnTime + ", before its call at " + callTime);
        }
    }

    @JsonIgnore
    public boolean isAnswered() {
        return result == Result.OK;
    }

    /** A copy with an unknown outcome, for a history that is cut off before the response arrived. */
    Operation withUnknownOutcome() {
        return new Operation(
                id,
                client,
                node,
                kind,
                key,
                value,
                expected,
                callTime,
                returnTime,
                Result.UNKNOWN,
                Optional.empty(),
                true);
    }

    @Override
    public String toString() {
        String description = switch (kind) {
            case READ -> isAnswered() ? "read -> " + readValue.orElse("nothing") : "read";
            case WRITE -> "write " + value.orElse("nothing");
            case DELETE -> "delete";
            case CAS ->
                "cas " + expected.orElse("nothing") + " to " + value.orElse("nothing")
                        + (isAnswered() && !applied ? " -> saw another value" : "");
        };
        return "[" + callTime + ", " + (isAnswered() ? String.valueOf(returnTime) : "no response") + "] " + client + "@"
                + node + " #" + id + " " + key + ": " + description + (isAnswered() ? "" : " " + result);
    }
}
