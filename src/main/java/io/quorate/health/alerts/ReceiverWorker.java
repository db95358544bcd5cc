package io.quorate.health.alerts;

import io.quorate.health.alerts.send.DeliveryException;
import io.quorate.health.alerts.send.Sender;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends to one receiver on a thread of its own, which exists only while there is something to send. */
final class ReceiverWorker implements AutoCloseable {

    private static final int IDLE_SECONDS = 10;

    private final Receiver receiver;
    private final AlertSettings settings;
    private final InstantSource clock;
    private final ExecutorService executor;
    private volatile @Nullable Sender sender;

    ReceiverWorker(Receiver receiver, AlertSettings settings, InstantSource clock) {
        this.receiver = receiver;
        this.settings = settings;
        this.clock = clock;
        this.executor =
                new ThreadPoolExecutor(0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
                    Thread thread = new Thread(work, "alerts-" + receiver.name());
                    thread.setDaemon(true);
                    return thread;
                });
    }

    /** Completes with the failure, or with an empty value if the receiver accepted the notifications. */
    CompletableFuture<Optional<DeliveryException>> send(List<Notification> notifications) {
        return CompletableFuture.supplyAsync(() -> sendBlocking(notifications), executor)
                // Only the class is named, because the message might contain a secret.
                .exceptionally(failure -> Optional.of(new DeliveryException("internal error: "
                        + Optional.ofNullable(failure.getCause())
                                .orElse(failure)
                                .getClass()
                                .getName())));
    }

    private Optional<DeliveryException> sendBlocking(List<Notification> notifications) {
        try {
            sender().send(notifications, clock.instant());
            return Optional.empty();
        } catch (DeliveryException e) {
            return Optional.of(e);
        }
    }

    private Sender sender() throws DeliveryException {
        Sender existing = sender;
        if (existing != null) {
            return existing;
        }
        try {
            Sender created = Sender.of(receiver, settings);
            sender = created;
            return created;
        } catch (IllegalArgumentException e) {
            throw new DeliveryException("\"caFile\" cannot be used: " + e.getMessage());
        }
    }

    /** Lets a delivery in progress finish. */
    @Override
    public void close() {
        executor.shutdown();
    }
}
