package io.quorate.adapters.mysql.binlog;

import io.quorate.model.LogEnding;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.nio.BufferUnderflowException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the {@link LogEnding} in a stream of events. Not thread-safe. */
public final class LogEndingReader implements Predicate<RawEvent> {

    /** Timestamps are whole seconds, so two events that are milliseconds apart can differ by one. */
    private static final Duration MAX_SPREAD = Duration.ofSeconds(1);

    private final String nextFile;
    private final GtidSet replicated;
    private Instant latest = Instant.EPOCH;
    private @Nullable Instant latestAtFirstUnreplicated;
    private boolean endsWithStop;
    private LogEnding ending = LogEnding.UNREADABLE;

    /** @param nextFile the file that the restart has begun */
    public LogEndingReader(String nextFile, GtidSet replicated) {
        this.nextFile = nextFile;
        this.replicated = replicated;
    }

    @Override
    public boolean test(RawEvent event) {
        try {
            return accept(event);
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException malformed) {
            return false;
        }
    }

    private boolean accept(RawEvent event) {
        if (event.isArtificial()) {
            if (event.type() == EventType.ROTATE && event.nextFile().equals(nextFile)) {
                ending = endsWithStop ? LogEnding.SHUTDOWN : crash();
                return false;
            }
            return true;
        }
        if (event.isCorrupt()) {
            return false;
        }
        endsWithStop = event.type() == EventType.STOP;
        // An event has the time at which its statement began, so the timestamps are not in order.
        if (event.timestamp().isAfter(latest)) {
            latest = event.timestamp();
        }
        if (latestAtFirstUnreplicated == null && beginsUnreplicatedTransaction(event)) {
            latestAtFirstUnreplicated = latest;
        }
        return true;
    }

    private boolean beginsUnreplicatedTransaction(RawEvent event) {
        return LoggedTransaction.startedBy(event)
                .filter(transaction -> !UnreplicatedTransactions.of(transaction.gtid(), replicated)
                        .isEmpty())
                .isPresent();
    }

    private LogEnding crash() {
        if (latestAtFirstUnreplicated == null) {
            return LogEnding.CRASH;
        }
        return latest.isAfter(latestAtFirstUnreplicated.plus(MAX_SPREAD)) ? LogEnding.LATE_CRASH : LogEnding.CRASH;
    }

    /** {@link LogEnding#UNREADABLE} unless the stream has reached the next file. */
    public LogEnding ending() {
        return ending;
    }
}
