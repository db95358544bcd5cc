package io.quorate.consensus.raft.core.log;

/**
 * A client's ID for one request. It must be unique for as long as the client may retry the request.
 *
 * @param text 1 to 128 characters
 */
public record RequestId(String text) {

    public static final int MAX_LENGTH = 128;

    public RequestId {
        if (text.isEmpty() || text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "a request ID must have 1 to " + MAX_LENGTH + " characters, but has " + text.length());
        }
    }
}
