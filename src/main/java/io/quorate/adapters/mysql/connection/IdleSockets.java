package io.quorate.adapters.mysql.connection;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the sockets that no call is reading, and notifies their listeners when input arrives. One thread serves all
 * sockets. Thread-safe.
 */
final class IdleSockets {
    private static final Logger LOG = LoggerFactory.getLogger(IdleSockets.class);

    /** New sockets are registered in batches at this interval, which avoids waking the thread after each ping. */
    private static final int BATCH_MILLIS = 25;

    static final IdleSockets SHARED = new IdleSockets();

    private final Queue<TimedSocket> socketsToRegister = new ConcurrentLinkedQueue<>();
    private final Selector selector;
    private volatile boolean isAsleep;

    private IdleSockets() {
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread thread = new Thread(this::run, "mysql-idle-sockets");
        thread.setDaemon(true);
        thread.start();
    }

    void add(TimedSocket socket) {
        socketsToRegister.add(socket);
        if (isAsleep) {
            wake();
        }
    }

    void wake() {
        selector.wakeup();
    }

    private void run() {
        while (selector.isOpen()) {
            try {
                isAsleep = selector.keys().isEmpty();
                selector.select(isAsleep && socketsToRegister.isEmpty() ? 0 : BATCH_MILLIS);
                for (SelectionKey key : selector.selectedKeys()) {
                    if (key.isValid()) {
                        ((TimedSocket) key.attachment()).notifyListener();
                    }
                }
                selector.selectedKeys().clear();
                for (int remaining = socketsToRegister.size(); remaining > 0; remaining--) {
                    register(socketsToRegister.remove());
                }
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                // Keep running, because all later logins depend on this loop. An OutOfMemoryError here means that a
                // listener could not start a thread.
                LOG.warn("Failed to watch idle MySQL connections; retrying", e);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BATCH_MILLIS));
            }
        }
    }

    private void register(TimedSocket socket) {
        try {
            if (!socket.register(selector)) {
                socketsToRegister.add(socket);
            }
        } catch (IOException | CancelledKeyException e) {
            socket.notifyListener();
        }
    }
}
