package io.quorate.http;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.scaladsl.model.EntityStreamSizeException;
import akka.stream.Materializer;
import akka.util.ByteString;
import io.quorate.service.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads or discards request bodies. */
public final class RequestBodies {

    private static final long READ_TIMEOUT_MILLIS = 10_000;

    private RequestBodies() {}

    /** Discards the request's body. A body that is neither read nor discarded would stall its connection. */
    public static void discard(HttpRequest request, ActorSystem<?> system) {
        if (!(request.entity() instanceof HttpEntity.Strict)) {
            request.discardEntityBytes(system);
        }
    }

    /** Reads the whole body. Fails with {@link TooLong} if it exceeds {@code maxBytes}. */
    public static CompletionStage<ByteString> read(HttpRequest request, int maxBytes, ActorSystem<?> system) {
        if (request.entity() instanceof HttpEntity.Strict strictEntity) {
            return strictEntity.getData().size() > maxBytes
                    ? CompletableFuture.failedFuture(new TooLong(maxBytes))
                    : CompletableFuture.completedFuture(strictEntity.getData());
        }
        // Long.MAX_VALUE lifts Akka's own 8 MiB limit in toStrict, which would fail with a different exception.
        return request.entity()
                .withSizeLimit(maxBytes)
                .toStrict(READ_TIMEOUT_MILLIS, Long.MAX_VALUE, Materializer.matFromSystem(system))
                .thenApply(HttpEntity.Strict::getData)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Failures.cause(failure) instanceof EntityStreamSizeException
                                ? new TooLong(maxBytes)
                                : failure));
    }

    /** The body exceeds its size limit. */
    public static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TooLong(int maxBytes) {
            super("the body is longer than " + maxBytes + " bytes", null, false, false);
        }
    }
}
