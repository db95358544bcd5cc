package io.quorate.consensus.log;

import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Catches and logs a listener's exceptions, so that they cannot stop the log, a failover or the other listeners. */
public record GuardedListener<T>(Consumer<T> listener) implements Consumer<T> {

    private static final Logger LOG = LoggerFactory.getLogger(GuardedListener.class);

    @Override
    public void accept(T event) {
        try {
            listener.accept(event);
        } catch (RuntimeException e) {
            LOG.error("Internal error in an event listener", e);
        }
    }
}
