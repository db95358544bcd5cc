package io.quorate.http;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.scaladsl.model.EntityStreamSizeException;
import akka.stream.Materializer;
import akka.util.ByteString;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.service.Failures;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Limits the total size of request bodies in memory. A body counts until its request is answered. Thread-safe. */
public final class BodyBudget {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Materializer materializer;
    private final Executor executor;
    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    public BodyBudget(ActorSystem<?> system, long limitBytes) {
        this.materializer = HttpThreads.materializer(system);
        this.executor = HttpThreads.requestExecutor(system);
        this.limitBytes = limitBytes;
    }

    /**
     * Reads the request's body and passes it to the handler. The result fails with {@link RequestBodies.TooLong} if the
     * body exceeds {@code maxBytes}, and with {@link LogUnavailable} if all bodies in memory together exceed the limit.
     */
    public <T> CompletionStage<T> read(
            HttpRequest request, int maxBytes, Function<ByteString, CompletionStage<T>> handler) {
        Body body = new Body();
        CompletionStage<T> result;
        if (request.entity() instanceof HttpEntity.Strict strictEntity
                && strictEntity.getData().size() <= maxBytes) {
            body.append(strictEntity.getData());
            result = CompletableFuture.completedFuture(body)
                    .thenApply(Body::bytes)
                    .thenCompose(handler);
        } else {
            result = request.entity()
                    .withSizeLimit(maxBytes)
                    .getDataBytes()
                    .completionTimeout(TIMEOUT)
                    .runForeach(body::append, materializer)
                    .exceptionallyCompose(failure ->
                            CompletableFuture.failedFuture(translateFailure(Failures.cause(failure), maxBytes)))
                    .thenComposeAsync(done -> handler.apply(body.bytes()), executor);
        }
        return result.whenComplete((done, failure) -> body.release());
    }

    private static Throwable translateFailure(Throwable failure, int maxBytes) {
        if (failure instanceof TimeoutException) {
            return new BadRequest("the body did not arrive within " + TIMEOUT.toSeconds() + " s; send it again");
        }
        return failure instanceof EntityStreamSizeException ? new RequestBodies.TooLong(maxBytes) : failure;
    }

    private final class Body {
        private ByteArrayOutputStream receivedBytes = new ByteArrayOutputStream();
        private long reservedBytes;
        private boolean isRefused;

        /**
         * Once the body has been refused, its remaining chunks are still read and discarded, so that the client gets
         * the error response instead of a reset connection.
         */
        synchronized void append(ByteString chunk) {
            if (isRefused) {
                return;
            }
            reservedBytes += chunk.size();
            isRefused = usedBytes.addAndGet(chunk.size()) > limitBytes;
            if (isRefused) {
                release();
            } else {
                receivedBytes.writeBytes(chunk.toArrayUnsafe());
            }
        }

        synchronized ByteString bytes() {
            if (isRefused) {
                throw new LogUnavailable("the key writes in progress exceed " + limitBytes
                        + " bytes in total; retry, or send fewer concurrent writes");
            }
            byte[] bodyBytes = receivedBytes.toByteArray();
            receivedBytes = new ByteArrayOutputStream(0);
            return ByteString.fromArrayUnsafe(bodyBytes);
        }

        synchronized void release() {
            usedBytes.addAndGet(-reservedBytes);
            reservedBytes = 0;
            receivedBytes = new ByteArrayOutputStream(0);
        }
    }
}
