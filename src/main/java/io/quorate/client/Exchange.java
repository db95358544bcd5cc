package io.quorate.client;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends one HTTP request. Implementations never resend a change; only the caller knows whether that is safe. */
public interface Exchange {

    /**
     * An HTTP request.
     *
     * @param headers all headers except those that HTTP itself requires; each {@link Credentials} is a header name
     *     and value
     * @param timeout for connecting and the response
     */
    record Request(String method, URI uri, List<Credentials> headers, Optional<String> body, Duration timeout) {}

    /**
     * An HTTP response.
     *
     * @param requestId the {@code X-Request-Id} header, which a node returns when it does not know the outcome of a
     *     change
     */
    record Reply(int status, Optional<String> requestId, String body) {}

    /** No connection was established, so the request certainly did not arrive. */
    final class NotSent extends IOException {
        private static final long serialVersionUID = 1;

        NotSent(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Sends the request. The future fails with {@link NotSent}, with {@link java.net.SocketTimeoutException} if no
     * response came in time, or with another {@link IOException} if the connection broke.
     */
    CompletableFuture<Reply> send(Request request);
}
