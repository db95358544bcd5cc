package io.quorate.adapters.mysql.binlog;

import io.quorate.model.gtid.GtidSet;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Collects from a stream of events what tells two transactions with the same GTID apart. Not thread-safe. */
public final class TransactionStamps implements Predicate<RawEvent> {

    /**
     * A replica logs a change with the time of the original statement.
     *
     * @param time that of the first change, in whole seconds; that of the GTID event if there is no readable change
     * @param change a hash of the first change; empty for an empty or compressed transaction
     */
    public record Stamp(GtidSet gtid, Instant time, OptionalInt change) {}

    /** The table's ID and the flags of a row event differ between servers. */
    private static final int ROW_EVENT_HEADER_BYTES = 8;

    private final BiPredicate<GtidSet, Long> isWanted;
    private final BooleanSupplier wantsMore;
    private final List<Stamp> stamps = new ArrayList<>();
    private @Nullable LoggedTransaction open;

    /**
     * @param isWanted gets the GTID and the server ID of each transaction
     * @param wantsMore asked between transactions
     */
    public TransactionStamps(BiPredicate<GtidSet, Long> isWanted, BooleanSupplier wantsMore) {
        this.isWanted = isWanted;
        this.wantsMore = wantsMore;
    }

    @Override
    public boolean test(RawEvent event) {
        try {
            accept(event);
            return open != null || wantsMore.getAsBoolean();
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException _) {
            return false;
        }
    }

    private void accept(RawEvent event) {
        LoggedTransaction started = LoggedTransaction.startedBy(event).orElse(null);
        if (started != null) {
            open = null;
            if (isWanted.test(started.gtid(), event.serverId())) {
                open = started;
                stamps.add(new Stamp(started.gtid(), event.timestamp(), OptionalInt.empty()));
            }
        } else if (open != null) {
            OptionalInt change = changeIn(event);
            if (change.isPresent()) {
                stamps.set(stamps.size() - 1, new Stamp(open.gtid(), event.timestamp(), change));
            }
            if (change.isPresent() || open.accept(event)) {
                open = null;
            }
        }
    }

    private static OptionalInt changeIn(RawEvent event) {
        return switch (event.type()) {
            case EventType.QUERY -> {
                String statement = new QueryEvent(event).prefix();
                yield statement.equals("BEGIN") ? OptionalInt.empty() : OptionalInt.of(statement.hashCode());
            }
            case EventType.WRITE_ROWS,
                    EventType.UPDATE_ROWS,
                    EventType.DELETE_ROWS,
                    EventType.WRITE_ROWS_V1,
                    EventType.UPDATE_ROWS_V1,
                    EventType.DELETE_ROWS_V1 -> {
                ByteBuffer rows = event.body().position(ROW_EVENT_HEADER_BYTES);
                yield OptionalInt.of(rows.hashCode());
            }
            default -> OptionalInt.empty();
        };
    }

    public List<Stamp> stamps() {
        return List.copyOf(stamps);
    }
}
