package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * A failed call. The subclass tells the caller what to do next. Futures fail with these exceptions, wrapped in
 * {@link java.util.concurrent.CompletionException} as usual.
 */
public abstract sealed class QuorateException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private QuorateException(String message, Throwable cause) {
        super(message, cause);
    }

    private QuorateException(String message) {
        super(message);
    }

    /** Whether it is certain that nothing was changed. */
    public boolean isCertainlyNotDone() {
        return true;
    }

    /** There is no leader, or no node is reachable. Nothing was changed, and a later attempt may succeed. */
    public static final class NoLeader extends QuorateException {
        private static final long serialVersionUID = 1;

        NoLeader(String message) {
            super(message);
        }
    }

    /** The node refused the request, or the operation failed; the message says why. Retrying will not help. */
    public static final class Refused extends QuorateException {
        private static final long serialVersionUID = 1;

        @SuppressWarnings("serial") // Jackson's nodes are serializable, although JsonNode does not declare it
        private final JsonNode document;

        Refused(String message, JsonNode document) {
            super(message);
            this.document = document;
        }

        /** The node's whole response. */
        public JsonNode document() {
            return document;
        }

        /** Details that the node added to its reason, such as the server concerned; empty if there are none. */
        public Optional<JsonNode> details() {
            JsonNode details = document.path("Details");
            return details.isNull() || details.isMissingNode() ? Optional.empty() : Optional.of(details);
        }

        /**
         * Always false, because an operation may have failed part-way. The node's response says how far the operation
         * got.
         */
        @Override
        public boolean isCertainlyNotDone() {
            return false;
        }
    }

    /** The credentials are missing or wrong, or do not permit the request, or too many attempts have failed. */
    public static final class NotAllowed extends QuorateException {
        private static final long serialVersionUID = 1;

        private final int status;

        NotAllowed(String message, int status) {
            super(message);
            this.status = status;
        }

        /**
         * The HTTP status code: 401 for missing or wrong credentials, 403 for a missing role, and 429 after too many
         * attempts. API v1 refuses a change by a read-only account with 500.
         */
        public int status() {
            return status;
        }
    }

    /**
     * The change may or may not have taken effect, because the connection or the leadership was lost during the
     * request.
     */
    public static final class OutcomeUnknown extends QuorateException {
        private static final long serialVersionUID = 1;

        private final String requestId;

        OutcomeUnknown(String message, String requestId, Throwable cause) {
            super(message, cause);
            this.requestId = requestId;
        }

        OutcomeUnknown(String message, String requestId) {
            super(message);
            this.requestId = requestId;
        }

        /**
         * The request's ID. A metadata change (see {@link Notes}), such as a downtime or tag, takes effect only once
         * if it is sent again with this ID.
         */
        public String requestId() {
            return requestId;
        }

        @Override
        public boolean isCertainlyNotDone() {
            return false;
        }
    }

    /** A read was not answered in time. */
    public static final class TimedOut extends QuorateException {
        private static final long serialVersionUID = 1;

        TimedOut(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The response did not come from a Quorate node, or the node does not know the requested path. */
    public static final class Unexpected extends QuorateException {
        private static final long serialVersionUID = 1;

        private final int status;
        private final boolean mayHaveTakenEffect;

        Unexpected(String message, int status, boolean mayHaveTakenEffect) {
            super(message);
            this.status = status;
            this.mayHaveTakenEffect = mayHaveTakenEffect;
        }

        /** The HTTP status code. */
        public int status() {
            return status;
        }

        /** False if a change was answered with a 2xx or 5xx status, because a proxy may have forwarded the change. */
        @Override
        public boolean isCertainlyNotDone() {
            return !mayHaveTakenEffect;
        }
    }
}
