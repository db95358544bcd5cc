package io.quorate.sim.server;

import io.quorate.adapters.mysql.sql.ServerException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of a call that did not block.
 *
 * @param elapsed how long the equivalent blocking call would have taken if nothing had changed in the meantime
 */
public record Reply<T>(@Nullable T value, @Nullable ServerException error, Duration elapsed) {

    public T get() throws ServerException {
        if (error != null) {
            throw error;
        }
        return Objects.requireNonNull(value);
    }
}
