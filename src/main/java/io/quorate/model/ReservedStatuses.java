package io.quorate.model;

/**
 * What a restore and a request do with each state of a {@link ServerStatus}. A backup contains every status, and a
 * restore never overwrites or removes a stored status, even with {@code --replace}. No request or import sets a status.
 */
public final class ReservedStatuses {

    /** What a restore does with the backup's status if the server has none. */
    public enum OnRestore {
        /** Added if probes show that the fence still applies. The server does not rejoin automatically. */
        ADD_IF_CONFIRMED,
        DROP
    }

    public enum OnRequest {
        NOTHING,
        RELEASE
    }

    public record Row(OnRestore onRestore, OnRequest onRequest) {}

    private ReservedStatuses() {}

    public static Row of(ServerStatus.State state) {
        return switch (state) {
            case FENCE_PENDING, FENCED -> new Row(OnRestore.ADD_IF_CONFIRMED, OnRequest.RELEASE);
            // The leader would fence, repoint or rejoin the server.
            case REPLACING, UNVERIFIED, REPOINT_PENDING, LOST -> new Row(OnRestore.DROP, OnRequest.NOTHING);
            // These have no further effect.
            case REJOINED, RELEASED -> new Row(OnRestore.DROP, OnRequest.NOTHING);
        };
    }
}
