package io.quorate.demo.sandbox;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * One unencrypted request that a {@link StallableLink} holds back. The server keeps the session even if the client closes it,
 * because the close is queued behind the request. Several links can share an instance. Thread-safe.
 */
public final class HeldRequest {

    private static final Pattern CHANGE =
            Pattern.compile("SET GLOBAL |(STOP|START|RESET) (REPLICA|SLAVE)|CHANGE (MASTER|REPLICATION)");

    private final Predicate<String> condition;
    private final CompletableFuture<String> text = new CompletableFuture<>();
    private final CountDownLatch delivery = new CountDownLatch(1);

    /** @param condition tested with each request until one matches */
    public HeldRequest(Predicate<String> condition) {
        this.condition = condition;
    }

    /** Holds the changing statement with this number, from 1. Only those that arrive while the condition holds are counted. */
    public static HeldRequest ofChange(int number, BooleanSupplier isCounted) {
        AtomicInteger remaining = new AtomicInteger(number);
        return new HeldRequest(request ->
                CHANGE.matcher(request).find() && isCounted.getAsBoolean() && remaining.decrementAndGet() == 0);
    }

    /** Completes when a request has matched. */
    public CompletableFuture<String> text() {
        return text;
    }

    /** Passes the request on. If none has matched yet, none will. */
    public void deliver() {
        delivery.countDown();
    }

    void holdIfMatching(byte[] request, int length) throws InterruptedException {
        String candidate = new String(request, 0, length, StandardCharsets.ISO_8859_1);
        if (delivery.getCount() > 0 && !text.isDone() && condition.test(candidate) && text.complete(candidate)) {
            delivery.await();
        }
    }
}
