package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.BinlogEvent;
import io.quorate.adapters.mysql.binlog.BinlogCopy;
import io.quorate.adapters.mysql.binlog.ExportSelection;
import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.binlog.XaPairs;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.gtid.GtidLogLocator;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Saves transactions from a server's binary logs, byte for byte, to a file that {@code mysqlbinlog} or
 * {@code mariadb-binlog} can replay. A call that throws leaves no file. Blocks.
 *
 * @param start present if the earlier events of that file are known to be of no use
 */
public record ErrantExport(InstanceKey server, BinaryLogs logs, Optional<BinlogCoordinates> start) {

    public ErrantExport(InstanceKey server, BinaryLogs logs) {
        this(server, logs, Optional.empty());
    }

    /** Whether this node may create files in the directory, or may create the directory. False for an empty name. */
    public static boolean canWriteIn(String directory) {
        try {
            Path existing = Path.of(directory).toAbsolutePath();
            while (existing != null && !Files.exists(existing)) {
                existing = existing.getParent();
            }
            return !directory.isEmpty()
                    && existing != null
                    && Files.isDirectory(existing)
                    && Files.isWritable(existing);
        } catch (InvalidPathException _) {
            return false;
        }
    }

    /**
     * @param file a new file that only this node's user can read, synced to disk
     * @param missing the transactions that cannot be replayed from the file; on MariaDB, the last of each domain and
     *     server ID
     */
    public record Result(Path file, GtidSet missing) {}

    /**
     * Saves the wanted transactions, and the other part of each XA transaction among them.
     *
     * @param wanted may overlap {@code elsewhere} if GTIDs were reused; on MariaDB, the last wanted transaction of each
     *     domain and server ID
     * @param elsewhere the GTIDs of the server's future source; on MariaDB, the wanted transactions start after them
     */
    public Result save(Path directory, GtidSet wanted, GtidSet elsewhere) throws IOException, ServerException {
        return save(directory, wanted, elsewhere, OptionalLong.empty());
    }

    /**
     * MariaDB keeps the GTID of a commit that it has failed to log and has rolled back, for example on a full disk.
     *
     * @param loggingServerId the server's ID, if it is known to have logged each of its own commits
     */
    Result save(Path directory, GtidSet wanted, GtidSet elsewhere, OptionalLong loggingServerId)
            throws IOException, ServerException {
        List<BinaryLogFile> files = listFiles();
        try (ExportFile file = new ExportFile(directory, server)) {
            ExportSelection selection = ExportSelection.of(wanted, elsewhere);
            String first = firstFileNeeded(files, wanted, selection);
            BinlogCopy copy = copy(file, first, selection, Map.of());
            Set<GtidSet> parts = copy.unpairedXaParts();
            // The other parts are usually close by, so all files are read only if that is necessary.
            for (String from : new LinkedHashSet<>(List.of(first, files.get(0).name()))) {
                Map<GtidSet, String> otherParts =
                        copy.unpairedXaParts().isEmpty() ? Map.of() : findOtherXaParts(from, parts);
                if (!otherParts.isEmpty()) {
                    selection = ExportSelection.of(wanted, elsewhere);
                    copy = copy(file, from, selection, otherParts);
                }
            }
            if (loggingServerId.isPresent()
                    && selection instanceof ExportSelection.MariaDb mariaDb
                    && sendsNothingAfter(copy.sourceCoordinates(), files)) {
                mariaDb.dropUnloggedOf(loggingServerId.getAsLong());
            }
            GtidSet missing = selection.missing(previousGtids(first)).union(copy.damaged());
            return new Result(file.publish(missing.isEmpty() ? ".binlog" : ".incomplete.binlog"), missing);
        }
    }

    /**
     * Saves every binary log that the server has. The missing transactions are those that the binary logs name but do
     * not hold, which are usually the purged ones.
     */
    public Result saveAll(Path directory) throws IOException, ServerException {
        List<BinaryLogFile> files = listFiles();
        BinaryLogFile last = files.get(files.size() - 1);
        String first = files.get(0).name();
        GtidSet purged = previousGtids(first);
        // On MySQL, later files also name transactions that were never logged, such as those of SET gtid_purged.
        ExportSelection named = ExportSelection.of(
                previousGtids(last.name()).<GtidSet>fold(set -> set, state -> OracleGtidSet.empty()), purged);
        try (ExportFile file = new ExportFile(directory, server)) {
            BinlogCopy copy = BinlogCopy.ofEverything(file.channel(), Map.of(), named::markSaved);
            fill(copy, first, () -> false);
            Map<GtidSet, String> otherParts = findOtherXaParts(first, copy.unpairedXaParts());
            if (!otherParts.isEmpty()) {
                copy = BinlogCopy.ofEverything(file.channel(), otherParts, named::markSaved);
                fill(copy, first, () -> false);
            }
            requireReadToEnd(copy.sourceCoordinates(), files);
            return new Result(
                    file.publish(".all.binlog"),
                    purged.union(named.missing(purged)).union(copy.damaged()));
        }
    }

    /** Where the wanted transactions start, and their number. Each missing MariaDB GTID counts once, though it may stand for more. */
    public ScriptPosition locate(GtidSet wanted, GtidSet elsewhere) throws IOException, ServerException {
        ExportSelection selection = ExportSelection.of(wanted, elsewhere);
        String first = firstFileNeeded(listFiles(), wanted, selection);
        BinlogCoordinates from = BinlogCoordinates.binary(first, BinlogCopy.FIRST_EVENT_POSITION);
        if (wanted instanceof OracleGtidSet) {
            return new ScriptPosition(from, wanted.count());
        }
        AtomicLong count = new AtomicLong();
        read(first, event -> {
            event.mariaDbGtid()
                    .map(gtid -> selection.wantedOf(MariaDbGtidSet.of(List.of(gtid))))
                    .filter(gtid -> !gtid.isEmpty())
                    .ifPresent(gtid -> {
                        selection.markSaved(gtid);
                        count.incrementAndGet();
                    });
            return true;
        });
        return new ScriptPosition(
                from, count.get() + UnreplicatedTransactions.minimumCount(selection.missing(previousGtids(first))));
    }

    /** @param total the number of transactions on all pages, with those that the binary logs lack */
    public record ScriptPosition(BinlogCoordinates coordinates, long total) {}

    /** The binary log files that contain any of the transactions, oldest first. */
    public List<String> filesContaining(OracleGtidSet gtids) throws ServerException {
        List<GtidLogLocator.LogStart> logStarts = new ArrayList<>();
        for (BinaryLogFile file : logs.list()) {
            logs.previousGtids(file.name())
                    .<OracleGtidSet>flatMap(set -> set.fold(Optional::of, mariaDbSet -> Optional.empty()))
                    .ifPresent(set -> logStarts.add(new GtidLogLocator.LogStart(file.name(), set)));
        }
        return GtidLogLocator.locate(logStarts, gtids);
    }

    private List<BinaryLogFile> listFiles() throws IOException, ServerException {
        List<BinaryLogFile> files = logs.list();
        if (files.isEmpty()) {
            throw new IOException(server + " has no binary logs");
        }
        return files;
    }

    private GtidSet previousGtids(String file) throws IOException, ServerException {
        return logs.previousGtids(file)
                .orElseThrow(() -> new IOException("the binary log " + file + " of " + server + " has no GTID list"));
    }

    private String firstFileNeeded(List<BinaryLogFile> files, GtidSet wanted, ExportSelection selection)
            throws IOException, ServerException {
        int index = files.size() - 1;
        if (wanted instanceof OracleGtidSet gtids) {
            return filesContaining(gtids).stream()
                    .findFirst()
                    .orElse(files.get(index).name());
        }
        while (index > 0
                && !selection.wantedOf(previousGtids(files.get(index).name())).isEmpty()) {
            index--;
        }
        return files.get(index).name();
    }

    private BinlogCopy copy(ExportFile file, String first, ExportSelection selection, Map<GtidSet, String> otherXaParts)
            throws IOException, ServerException {
        BinlogCopy copy = BinlogCopy.ofTransactions(
                file.channel(), gtid -> !selection.wantedOf(gtid).isEmpty(), otherXaParts, selection::markSaved);
        fill(copy, first, () -> otherXaParts.isEmpty() && selection.isSatisfied());
        return copy;
    }

    private Map<GtidSet, String> findOtherXaParts(String first, Set<GtidSet> parts)
            throws IOException, ServerException {
        XaPairs pairs = new XaPairs(parts);
        if (!parts.isEmpty()) {
            read(first, pairs::accept);
        }
        // The server lists the GTID event, the compressed event, and then the events within it.
        return pairs.otherParts(gtidEvent ->
                logs.events(gtidEvent, "", 3).stream().skip(2).findFirst().map(BinlogEvent::text));
    }

    private void fill(BinlogCopy copy, String first, BooleanSupplier isDone) throws IOException, ServerException {
        read(first, event -> {
            try {
                copy.accept(event);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return !copy.hasFormatDescription() || !isDone.getAsBoolean();
        });
        copy.finish();
    }

    /** Stops the stream before it reports the reader's failure, so that no events are left on the connection. */
    private void read(String first, Predicate<RawEvent> reader) throws IOException, ServerException {
        List<IOException> failures = new ArrayList<>();
        BinlogCoordinates from = start.filter(known -> known.file().equals(first))
                .orElse(BinlogCoordinates.binary(first, BinlogCopy.FIRST_EVENT_POSITION));
        logs.replay(from, event -> {
            try {
                return reader.test(event);
            } catch (UncheckedIOException e) {
                failures.add(e.getCause());
            } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
                failures.add(new IOException("the binary logs of " + server + " have a malformed event: " + e, e));
            }
            return false;
        });
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    /** A server that shuts down, or whose dump thread is killed, can end the stream without an error. */
    private void requireReadToEnd(BinlogCoordinates reached, List<BinaryLogFile> files)
            throws IOException, ServerException {
        BinaryLogFile last = files.get(files.size() - 1);
        boolean isAtEnd = reached.file().equals(last.name())
                // The listed size of an encrypted MySQL file includes a header that positions do not count.
                ? reached.position() >= last.bytes()
                        || logs.events(reached, "", 1).isEmpty()
                : !reached.file().isEmpty()
                        && files.stream().noneMatch(file -> file.name().equals(reached.file()));
        if (!isAtEnd) {
            throw new IOException(server + " stopped sending its binary logs at " + reached);
        }
    }

    /** Asks a second time. After a failed write, the size that MariaDB lists includes events that are not in the file. */
    private boolean sendsNothingAfter(BinlogCoordinates reached, List<BinaryLogFile> files) throws ServerException {
        if (!reached.file().equals(files.get(files.size() - 1).name())) {
            return false;
        }
        AtomicBoolean hasMore = new AtomicBoolean();
        logs.replay(reached, event -> {
            hasMore.set(!event.isArtificial() && !event.isFormatDescription());
            return !hasMore.get();
        });
        return !hasMore.get();
    }
}
