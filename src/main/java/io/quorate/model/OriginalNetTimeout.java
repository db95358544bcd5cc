package io.quorate.model;

import java.util.Optional;

/** The tag that stores a replica's original {@code replica_net_timeout}, in seconds, after a recovery lowers it. */
public final class OriginalNetTimeout {
    public static final String TAG = "original-net-timeout";

    private OriginalNetTimeout() {}

    /** Empty if the value is not a number of seconds. */
    public static Optional<Long> parse(String value) {
        return value.matches("\\d{1,9}") ? Optional.of(Long.valueOf(value)) : Optional.empty();
    }
}
