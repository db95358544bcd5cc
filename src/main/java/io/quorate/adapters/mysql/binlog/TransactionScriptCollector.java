package io.quorate.adapters.mysql.binlog;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.TransactionScript;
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
    private final ExportSelection selection;
    private String file;
    private String formatDescription = "";
    private long bytesRead;
    private @Nullable TransactionScriptBuilder builder;
    private Optional<BinlogCoordinates> nextPageStart = Optional.empty();

    /**
     * @param file the binary log file in which the stream starts
     * @param maxTransactions the maximum number of transactions in a page
     */
    public TransactionScriptCollector(ExportSelection selection, String file, int maxTransactions) {
        this.selection = selection;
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
            case EventType.GTID, EventType.TAGGED_GTID, EventType.MARIADB_GTID -> {
                return beginTransaction(event);
            }
            case EventType.ANONYMOUS_GTID -> finishCurrent();
            default -> {
                TransactionScriptBuilder currentBuilder = builder;
                if (currentBuilder != null && currentBuilder.accept(event)) {
                    finish(currentBuilder);
                }
            }
        }
        return true;
    }

    private boolean beginTransaction(RawEvent event) {
        finishCurrent();
        if (selection.isSatisfied()) {
            return false;
        }
        if (selection
                .wantedOf(LoggedTransaction.startedBy(event).orElseThrow().gtid())
                .isEmpty()) {
            return true;
        }
        if (scripts.size() >= maxTransactions || bytesRead > PAGE_BYTES) {
            nextPageStart = Optional.of(BinlogCoordinates.binary(file, event.startPosition()));
            return false;
        }
        builder = new TransactionScriptBuilder(
                event, BinlogCoordinates.binary(file, event.startPosition()), formatDescription);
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
        selection.markSaved(script.gtid());
        builder = null;
    }
}
