package io.quorate.operations.run;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.TransactionScript;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.mysql.BinaryLogFile;
import io.quorate.mysql.BinaryLogs;
import io.quorate.mysql.binlog.TransactionScriptCollector;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.plan.gtid.GtidLogLocator;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Saves transactions from a server's binary logs to a file. Blocks. */
public record ErrantExport(InstanceKey server, BinaryLogs logs) {

    private static final int PAGE_SIZE = 1_000;

    /** The first bytes of every binary log file. */
    private static final byte[] MAGIC = {(byte) 0xfe, 'b', 'i', 'n'};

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

    /**
     * @param file a new file that only this node's user can read, synced to disk
     * @param missing the transactions that are not in the file, because they are purged or cannot be converted
     */
    record Result(Path file, GtidSet missing) {}

    /**
     * For MariaDB: copies the binary logs, from the last file that starts with no errant transaction, to one file for
     * {@code mariadb-binlog}.
     *
     * @param errant the last errant transaction of each domain and server ID
     */
    Result writeBinaryLog(Path directory, MariaDbGtidSet errant, GtidSet sourceExecuted)
            throws IOException, ServerException {
        List<BinaryLogFile> files = logs.list();
        if (files.isEmpty()) {
            throw new IOException(server + " has no binary logs");
        }
        int first = files.size();
        GtidSet purged;
        do {
            String name = files.get(--first).name();
            GtidSet previous = logs.previousGtids(name).orElseThrow(() -> new IOException(name + " has no GTID list"));
            purged = UnreplicatedTransactions.of(previous, sourceExecuted);
        } while (first > 0 && !purged.isEmpty());
        // Without log_slave_updates, a replicated transaction is in the GTID position but in no binary log.
        List<MariaDbGtid> unseen = new ArrayList<>(errant.lastGtids());
        Path file = createFile(directory, ".binlog");
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            out.write(MAGIC);
            logs.replay(BinlogCoordinates.binary(files.get(first).name(), MAGIC.length), event -> {
                try {
                    event.writeUnlessArtificial(out);
                    event.mariaDbGtid().ifPresent(unseen::remove);
                    return true;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        sync(file);
        sync(directory);
        return new Result(file, MariaDbGtidSet.of(unseen).union(purged));
    }

    private Path createFile(Path directory, String suffix) throws IOException {
        Files.createDirectories(directory);
        return Files.createTempFile(directory, server.toString().replaceAll("[^\\w.-]", "_") + "-", suffix);
    }

    /** For MySQL: writes a script for the {@code mysql} client. */
    Result writeScript(Path directory, OracleGtidSet gtids) throws IOException, ServerException {
        Path file = createFile(directory, ".sql");
        OracleGtidSet missing = gtids;
        try (Writer out = Files.newBufferedWriter(file)) {
            Optional<BinlogCoordinates> next =
                    filesContaining(gtids).stream().findFirst().map(name -> BinlogCoordinates.binary(name, 4));
            while (next.isPresent()) {
                TransactionScriptCollector page =
                        new TransactionScriptCollector(missing, next.get().file(), PAGE_SIZE);
                logs.replay(next.get(), page::accept);
                for (TransactionScript script : page.scripts()) {
                    write(script, out);
                    if (script.conversionError().isEmpty()) {
                        missing = missing.subtract(OracleGtidSet.of(script.gtid()));
                    }
                }
                next = page.nextPageStart();
            }
            if (!missing.isEmpty()) {
                out.write("-- NOT EXPORTED: " + missing.toLine() + "\n");
            }
        }
        sync(file);
        sync(directory);
        return new Result(file, missing);
    }

    private static void write(TransactionScript script, Writer out) throws IOException {
        out.write(
                "-- " + script.gtid() + ", committed at " + script.committedAt() + ", " + script.coordinates() + "\n");
        for (String statement : script.statements()) {
            out.write(statement + ";\n");
        }
        out.write("\n");
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
