package io.quorate.app.workload;

import java.time.Duration;

/** What an application may do to a healthy primary. {@link WorkloadClient} has the statements. */
enum Workload {
    POOL(100),
    DUPLICATE_INSERTS(200),
    FAILING_STATEMENTS(300),
    ROLLED_BACK_INSERTS(250),
    FULL_MEMORY_TABLE(500),
    BULK_LOAD(6_000),
    LARGE_COMMIT(15_000),
    LONG_DDL(5_000),
    WAITING_DDL(5_000),
    BACKUP(6_000),
    LARGE_SORT(5_000),
    DEADLOCKS(500),
    LOCK_WAIT_TIMEOUTS(100),
    SHORT_TABLE_LOCKS(1_000),
    IDLE_TRANSACTION(5_000),
    XA_TRANSACTIONS(500),
    KILLED_WRITES(500),
    DROPPED_CONNECTIONS(300),
    REFUSED_LOGINS(500);

    private final Duration meanPause;

    Workload(int meanPauseMillis) {
        this.meanPause = Duration.ofMillis(meanPauseMillis);
    }

    /** The pause between two runs keeps the CPU and the disk mostly idle. */
    Duration meanPause() {
        return meanPause;
    }
}
