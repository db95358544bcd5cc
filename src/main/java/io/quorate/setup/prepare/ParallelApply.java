package io.quorate.setup.prepare;

import io.quorate.model.ServerVersion;
import java.util.Locale;

/** The variables that make a replica apply transactions in parallel, and commit them in the source's order. */
enum ParallelApply {
    REPLICA_PARALLEL_WORKERS("4"),
    REPLICA_PARALLEL_TYPE("LOGICAL_CLOCK"),
    REPLICA_PRESERVE_COMMIT_ORDER("ON"),
    REPLICA_PARALLEL_THREADS("4"),
    REPLICA_PARALLEL_MODE("optimistic");

    private final String wantedValue;

    ParallelApply(String wantedValue) {
        this.wantedValue = wantedValue;
    }

    String variable() {
        return name().toLowerCase(Locale.ROOT);
    }

    String wantedValue() {
        return wantedValue;
    }

    /** MariaDB always keeps the order, and has {@code slave_parallel_workers} only as an alias. */
    boolean appliesTo(ServerVersion version) {
        return version.isMariaDb() == (this == REPLICA_PARALLEL_THREADS || this == REPLICA_PARALLEL_MODE);
    }

    boolean accepts(String value) {
        return switch (this) {
            case REPLICA_PARALLEL_WORKERS, REPLICA_PARALLEL_THREADS -> !value.equals("0") && !value.equals("1");
            case REPLICA_PARALLEL_MODE -> !value.equals("none") && !value.equals("minimal");
            case REPLICA_PARALLEL_TYPE, REPLICA_PRESERVE_COMMIT_ORDER -> value.equals(wantedValue);
        };
    }

    /** Whether a later version may reject the variable in an option file. Its default is the wanted value by then. */
    boolean isDeprecatedOn(ServerVersion version) {
        return this == REPLICA_PARALLEL_TYPE && version.isAtLeast(8, 0, 27);
    }
}
