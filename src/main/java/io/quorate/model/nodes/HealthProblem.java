package io.quorate.model.nodes;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A failed self-check of a node.
 *
 * @param message the cause and the remedy; empty if only the code is known
 */
public record HealthProblem(Code code, String message) {

    /** What a problem keeps the node from doing. */
    public enum Impact {
        /** The node cannot serve requests correctly, and cannot run a failover. Its health routes fail. */
        REQUESTS,
        /** The node serves requests, but could not run a failover as the leader. */
        FAILOVER,
        /** The node still works. */
        NONE
    }

    /** The kind of problem. Monitoring systems and other nodes rely on the constant names. */
    public enum Code {
        STOPPING(Impact.REQUESTS),
        REMOVED(Impact.REQUESTS),
        /** The node cannot write to its journal, which stores the replicated state. */
        JOURNAL_UNWRITABLE(Impact.REQUESTS),
        /** The node has stopped applying the entries of the replicated log. */
        LOG_STALLED(Impact.REQUESTS),
        CATCHING_UP(Impact.REQUESTS),
        HOOKS_CANNOT_START(Impact.FAILOVER),
        PROBES_STALLED(Impact.FAILOVER),
        NO_LEADER(Impact.NONE),
        MEMBER_UNREACHABLE(Impact.NONE),
        PROBES_LATE(Impact.NONE),
        /** Standard output or standard error accepts no data, so log lines are delayed or dropped. */
        LOG_OUTPUT_BLOCKED(Impact.NONE),
        CLOCK_SKEW(Impact.NONE),
        MEMORY_LOW(Impact.NONE),
        FILE_LIMIT_LOW(Impact.NONE),
        /** The backend is an SQL node of an NDB cluster, and the other SQL nodes do not see its tables. */
        BACKEND_NOT_SHARED(Impact.NONE),
        /** Connections that are open keep working. */
        CERTIFICATE_EXPIRED(Impact.NONE),
        /** A certificate is about to expire. */
        CERTIFICATE_CRITICAL(Impact.NONE),
        CERTIFICATE_EXPIRING(Impact.NONE),
        TOKEN_EXPIRING(Impact.NONE),
        RELOAD_FAILED(Impact.NONE),
        SETTINGS_DIFFER(Impact.NONE),
        /** Other hosts can use the HTTP port without proving who they are. */
        NO_AUTHENTICATION(Impact.NONE);

        private final Impact impact;

        Code(Impact impact) {
            this.impact = impact;
        }

        public Impact impact() {
            return impact;
        }

        public String apiName() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Empty for a code that only a later Quorate version knows. */
        public static Optional<Code> fromApiName(String apiName) {
            return Stream.of(values())
                    .filter(code -> code.apiName().equals(apiName))
                    .findFirst();
        }
    }

    public boolean preventsRequests() {
        return code.impact() == Impact.REQUESTS;
    }

    public boolean preventsFailover() {
        return code.impact() != Impact.NONE;
    }

    public String describe() {
        return message.isEmpty() ? code.apiName() : code.apiName() + ": " + message;
    }
}
