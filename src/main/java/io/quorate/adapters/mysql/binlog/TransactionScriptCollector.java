package io.quorate.adapters.mysql.binlog;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.TransactionScript;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects one page of wanted transactions from a stream of events. Not thread-safe. */
public final class TransactionScriptCollector {

    /** The approximate size of a page; a transaction is never split. */
    private static final long PAGE_BYTES = 4L << 20;

    private final int maxTransactions;
    private final List<TransactionScript> scripts = new ArrayList<>();
    private OracleGtidSet remainingGtids;
    private String file;
    private String formatDescription = "";
    private long bytesRead;
    private @Nullable TransactionScriptBuilder builder;
    private Optional<BinlogCoordinates> nextPageStart = Optional.empty();

    /**
     * @param wantedGtids the GTIDs of the transactions to collect
     * @param file the binary log file in which the stream starts
     * @param maxTransactions the maximum number of transactions in a page
     */
    public TransactionScriptCollector(OracleGtidSet wantedGtids, String file, int maxTransactions) {
        this.remainingGtids = wantedGtids;
        this.file = file;
        this.maxTransactions = maxTransactions;
    }

    /** The collected transactions, in binary log order. Call at the end of the stream. */
    public List<TransactionScript> scripts() {
        finishCurrent();
        return List.copyOf(scripts);
    }

    /** The start of the next page; empty if all wanted transactions were found or the log has ended. */
    public Optional<BinlogCoordinates> nextPageStart() {
        return nextPageStart;
    }

    /** @return false if the page is full or all wanted transactions were found */
    public boolean accept(RawEvent event) {
        switch (event.type()) {
            case EventType.ROTATE -> file = event.nextFile();
            case EventType.FORMAT_DESCRIPTION -> {
                finishCurrent();
                formatDescription = event.toBase64();
            }
            case EventType.GTID, EventType.TAGGED_GTID -> {
                return beginTransaction(event);
            }
            case EventType.ANONYMOUS_GTID -> finishCurrent();
            default -> {
                TransactionScriptBuilder currentBuilder = builder;
                if (currentBuilder != null && currentBuilder.accept(event, formatDescription)) {
                    finish(currentBuilder);
                }
            }
        }
        return true;
    }

    private boolean beginTransaction(RawEvent event) {
        finishCurrent();
        if (remainingGtids.isEmpty()) {
            return false;
        }
        if (scripts.size() >= maxTransactions || bytesRead > PAGE_BYTES) {
            nextPageStart = Optional.of(BinlogCoordinates.binary(file, event.startPosition()));
            return false;
        }
        Gtid gtid = GtidEvents.mySql(event);
        if (remainingGtids.contains(gtid)) {
            builder = new TransactionScriptBuilder(event, BinlogCoordinates.binary(file, event.startPosition()));
        }
        return true;
    }

    private void finishCurrent() {
        TransactionScriptBuilder currentBuilder = builder;
        if (currentBuilder != null) {
            finish(currentBuilder);
        }
    }

    private void finish(TransactionScriptBuilder completedBuilder) {
        TransactionScript script = completedBuilder.build();
        scripts.add(script);
        bytesRead += completedBuilder.sizeInBytes();
        remainingGtids = remainingGtids.subtract(OracleGtidSet.of(script.gtid()));
        builder = null;
    }
}
