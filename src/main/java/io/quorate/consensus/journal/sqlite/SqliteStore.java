package io.quorate.consensus.journal.sqlite;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.consensus.journal.store.JournalDamagedException;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.JournalStore;
import io.quorate.consensus.journal.store.OwnerIdentity;
import io.quorate.consensus.journal.store.Schema;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.SnapshotTable;
import io.quorate.consensus.journal.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteException;

/**
 * A journal in its own SQLite file, with a write-ahead log and one fsync per commit. A file lock ensures a single
 * writer. docs/internals/adr/0004 gives the reasons for the settings.
 */
public final class SqliteStore implements JournalStore {

    /** SQLite's own limit is 10^9 bytes per value, but an event of that size would be a bug. */
    static final int MAX_PAYLOAD_BYTES = 256 * 1024 * 1024;

    /** The file is vacuumed when it has more free pages than this, which is 64 MiB with pages of 4 KiB. */
    private static final long MAX_FREE_PAGES = 16 * 1024;

    /**
     * Twice the size of one write-ahead log (WAL) frame. The WAL needs one frame for each page written between two
     * checkpoints. It is truncated when it is more than twice as large as those frames together.
     */
    private static final long MAX_WAL_BYTES_PER_PAGE = 2 * 4120L;

    static final List<String> CREATE_STATEMENTS = List.of("""
            CREATE TABLE IF NOT EXISTS journal_stream (
            id INTEGER NOT NULL PRIMARY KEY, persistence_id TEXT NOT NULL UNIQUE,
            highest_nr INTEGER NOT NULL, deleted_to INTEGER NOT NULL)""", """
            CREATE TABLE IF NOT EXISTS journal_event (
            stream_id INTEGER NOT NULL, sequence_nr INTEGER NOT NULL, previous_nr INTEGER NOT NULL,
            written_at INTEGER NOT NULL, writer TEXT NOT NULL, manifest TEXT NOT NULL,
            ser_id INTEGER NOT NULL, ser_manifest TEXT NOT NULL, payload BLOB NOT NULL,
            meta_ser_id INTEGER, meta_ser_manifest TEXT, meta_payload BLOB, crc32c INTEGER NOT NULL,
            PRIMARY KEY (stream_id, sequence_nr))""", """
            CREATE TABLE IF NOT EXISTS journal_snapshot (
            id INTEGER NOT NULL PRIMARY KEY, stream_id INTEGER NOT NULL, sequence_nr INTEGER NOT NULL,
            created_at INTEGER NOT NULL, ser_id INTEGER NOT NULL, ser_manifest TEXT NOT NULL, size INTEGER NOT NULL,
            meta_ser_id INTEGER, meta_ser_manifest TEXT, meta_payload BLOB, crc32c INTEGER NOT NULL,
            UNIQUE (stream_id, sequence_nr))""", """
            CREATE TABLE IF NOT EXISTS journal_snapshot_chunk (
            snapshot_id INTEGER NOT NULL, no INTEGER NOT NULL, bytes BLOB NOT NULL,
            PRIMARY KEY (snapshot_id, no))""");

    private static final long MAX_CLOSE_WAIT_SECONDS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(SqliteStore.class);

    /** The resources that exist only while the store is open. */
    private record OpenResources(FileOwnership ownership, Session writer, HikariDataSource readers) {}

    private final StoreSettings settings;
    private final StoreSettings.Sqlite sqlite;
    private final String name;

    /** Reads hold the read lock, so that {@link #close} can wait for them. */
    private final ReadWriteLock runningReads = new ReentrantReadWriteLock();

    /** Written by the writer thread and read by the reader threads. */
    private volatile Optional<OpenResources> openResources = Optional.empty();

    public SqliteStore(StoreSettings settings) {
        this.settings = settings;
        this.sqlite = settings.sqlite();
        this.name = "SQLite file " + sqlite.file();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void open() {
        if (openResources.isPresent()) {
            return;
        }
        try {
            Path file = sqlite.file();
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
                SqliteFile.requireLocal(name, directory);
                SqliteLibrary.load(directory);
            }
            open(FileOwnership.acquire(name, file));
        } catch (IOException e) {
            throw new JournalException(
                    "Cannot open the journal in " + name + ": " + e
                            + ". Check that this process can create and write the directory and the file.",
                    e);
        }
    }

    private void open(FileOwnership ownership) throws IOException {
        Session writer = null;
        boolean succeeded = false;
        try {
            SqliteFile.requireIntact(name, sqlite.file(), ownership.wasJournalCreated());
            SqliteFile.create(sqlite.file());
            writer = new Session(connect());
            initializeDatabase(writer);
            ownership.markJournalCreated();
            openResources = Optional.of(new OpenResources(ownership, writer, createReaderPool()));
            succeeded = true;
            LOG.info("Journal open [{}]", name);
        } catch (SQLException e) {
            throw toJournalException("opening it", e);
        } finally {
            if (!succeeded) {
                closeAfterFailure(writer, ownership);
            }
        }
    }

    private static void closeAfterFailure(@Nullable Session writer, FileOwnership ownership) {
        try {
            if (writer != null) {
                writer.connection().close();
            }
        } catch (SQLException e) {
            LOG.debug("Failed to close the connection after the journal could not be opened", e);
        } finally {
            ownership.close();
        }
    }

    private Connection connect() throws SQLException {
        Properties properties = new Properties();
        properties.setProperty(
                "busy_timeout", Long.toString(sqlite.busyTimeout().toMillis()));
        return DriverManager.getConnection("jdbc:sqlite:" + sqlite.file(), properties);
    }

    private void initializeDatabase(Session writer) throws SQLException, IOException {
        // Set this first, because it has an effect only while the file has no tables.
        writer.execute("PRAGMA auto_vacuum = INCREMENTAL");
        requirePragma(writer, "PRAGMA journal_mode = WAL", "wal", "journal_mode");
        writer.execute("PRAGMA synchronous = FULL");
        requirePragma(writer, "PRAGMA synchronous", "2", "synchronous");
        writer.execute("PRAGMA wal_autocheckpoint = " + pagesBetweenCheckpoints());
        // Detects a damaged page when it is read, instead of returning its bytes.
        writer.execute("PRAGMA cell_size_check = ON");
        if (Files.size(sqlite.file()) <= sqlite.quickCheckMaxBytes()) {
            String checkResult = writer.queryText("PRAGMA quick_check(1)");
            if (!checkResult.equals("ok")) {
                throw JournalDamagedException.inDatabase(name, checkResult.replace('\n', ' '), null);
            }
        }
        inTransaction(writer, session -> {
            Schema.ensureCreated(name, session, CREATE_STATEMENTS, OwnerIdentity.nowMillis());
            SnapshotTable.dropUnfinished(session);
            return true;
        });
    }

    /**
     * The configured value with up to 25% jitter. All nodes of a Raft cluster write the same data, so without jitter
     * they would checkpoint at the same time, and no majority could acknowledge a write during the checkpoint.
     */
    private int pagesBetweenCheckpoints() {
        int maxJitter = sqlite.checkpointPages() / 4;
        return sqlite.checkpointPages() + ThreadLocalRandom.current().nextInt(-maxJitter, maxJitter + 1);
    }

    private void requirePragma(Session writer, String pragma, String expected, String setting) throws SQLException {
        String actual = writer.queryText(pragma);
        if (!actual.equals(expected)) {
            throw new JournalException("SQLite refuses the setting " + setting + " = " + expected + " for " + name
                    + " (it stays at " + actual
                    + "), without which a power failure could lose acknowledged events. Put the file on a"
                    + " local file system.");
        }
    }

    private HikariDataSource createReaderPool() {
        HikariConfig pool = new HikariConfig();
        pool.setPoolName("journal-readers");
        pool.setJdbcUrl("jdbc:sqlite:" + sqlite.file());
        // Set both options. Otherwise the pool tries to change the read-only mode, which SQLite does not allow after
        // the file is opened.
        pool.addDataSourceProperty("open_mode", "1");
        pool.setReadOnly(true);
        pool.addDataSourceProperty(
                "busy_timeout", Long.toString(sqlite.busyTimeout().toMillis()));
        pool.setAutoCommit(false);
        pool.setMaximumPoolSize(settings.readConnections());
        pool.setMinimumIdle(0);
        pool.setConnectionTimeout(settings.readTimeout().toMillis());
        // Report a connection failure at the first read instead of here.
        pool.setInitializationFailTimeout(-1);
        return new HikariDataSource(pool);
    }

    @Override
    public <T> T write(Work<T> work) {
        try {
            return inTransaction(requireOpen().writer(), work);
        } catch (SQLException e) {
            throw toJournalException("writing", e);
        }
    }

    /**
     * Uses explicit BEGIN and COMMIT in auto-commit mode. Otherwise the driver would begin the next transaction right
     * after each commit and keep the file locked. IMMEDIATE takes the write lock at the start, where SQLite can still
     * wait for it.
     */
    private <T> T inTransaction(Session writer, Work<T> work) throws SQLException {
        boolean succeeded = false;
        try {
            writer.prepare("BEGIN IMMEDIATE").executeUpdate();
            T result = work.run(writer);
            writer.prepare("COMMIT").executeUpdate();
            succeeded = true;
            return result;
        } finally {
            if (!succeeded) {
                rollback(writer);
            }
        }
    }

    /** If the rollback fails, closes the store so that the next use reopens the file. */
    private void rollback(Session writer) {
        try {
            // Close the prepared statements, because they may still hold a batch of the failed transaction.
            writer.close();
            if (!isOutsideTransaction(writer)) {
                writer.execute("ROLLBACK");
            }
        } catch (SQLException e) {
            LOG.warn("Journal is closed after a failed rollback; the next use opens it again [{}]", name, e);
            close();
        }
    }

    /**
     * Whether no transaction is open, which is the case if SQLite has already rolled back after a failure. The check
     * relies on BEGIN failing inside a transaction.
     */
    private static boolean isOutsideTransaction(Session writer) {
        try {
            writer.execute("BEGIN");
            writer.execute("COMMIT");
            return true;
        } catch (SQLException e) {
            LOG.trace("BEGIN failed, so a transaction is still open", e);
            return false;
        }
    }

    @Override
    public <T> T read(Work<T> work) {
        runningReads.readLock().lock();
        try (Connection connection = requireOpen().readers().getConnection();
                Session session = new Session(connection)) {
            T result = work.run(session);
            connection.rollback();
            return result;
        } catch (SQLException e) {
            throw toJournalException("reading", e);
        } finally {
            runningReads.readLock().unlock();
        }
    }

    private OpenResources requireOpen() {
        return openResources.orElseThrow(() -> new JournalException("The journal in " + name + " is not open."));
    }

    private JournalException toJournalException(String action, SQLException e) {
        if (e instanceof SQLiteException sqliteFailure) {
            return SqliteFailure.explain(name, action, sqliteFailure);
        }
        return e.getCause() instanceof SQLiteException cause
                ? SqliteFailure.explain(name, action, cause, String.valueOf(e.getMessage()))
                : new JournalException("The journal in " + name + " failed while " + action + ": " + e.getMessage(), e);
    }

    /**
     * Tests that the disk is writable by setting a header field to its current value. SQLite would skip an UPDATE that
     * changes nothing, but it always writes and syncs the header.
     */
    @Override
    public void check() {
        requireFileExists();
        write(session -> {
            session.execute("PRAGMA user_version = " + Integer.parseInt(session.queryText("PRAGMA user_version")));
            return true;
        });
    }

    /**
     * Detects a deleted or moved journal. Writes to an open file still succeed after it is deleted, but are lost when
     * the process ends.
     */
    private void requireFileExists() {
        if (Files.notExists(sqlite.file())) {
            throw new JournalException("The journal in " + name
                    + " was deleted or moved while in use, so further writes would be lost. Restart this node with an"
                    + " empty journal: a Raft member is rebuilt by its peers, and a single node restores its backup.");
        }
    }

    @Override
    public String lockingClause() {
        return "";
    }

    @Override
    public int streamingFetchSize() {
        return 0;
    }

    @Override
    public int maxPayloadBytes() {
        return MAX_PAYLOAD_BYTES;
    }

    /**
     * Returns free pages to the file system and truncates the write-ahead log, unless a reader blocks this. Space that
     * will soon be reused is kept, because vacuuming delays writes, and a commit is slower when it has to grow the
     * file.
     */
    @Override
    public void reclaimSpace() {
        Session writer = requireOpen().writer();
        try {
            try {
                writer.execute("PRAGMA busy_timeout = 50");
                if (isMostlyFree(writer)) {
                    writer.execute("PRAGMA incremental_vacuum");
                }
                if (writeAheadLogSize() > MAX_WAL_BYTES_PER_PAGE * sqlite.checkpointPages()) {
                    writer.execute("PRAGMA wal_checkpoint(TRUNCATE)");
                }
            } finally {
                writer.execute("PRAGMA busy_timeout = " + sqlite.busyTimeout().toMillis());
            }
        } catch (SQLException | IOException e) {
            LOG.debug("Failed to reclaim free space in the journal file [{}]", name, e);
        }
    }

    /**
     * Whether enough pages are free to justify vacuuming. Regular log compaction leaves about two thirds of the pages
     * free, so the threshold is above that.
     */
    private static boolean isMostlyFree(Session writer) throws SQLException {
        long freePages = Long.parseLong(writer.queryText("PRAGMA freelist_count"));
        long totalPages = Long.parseLong(writer.queryText("PRAGMA page_count"));
        return freePages * 4 > totalPages * 3 || freePages > MAX_FREE_PAGES;
    }

    private long writeAheadLogSize() throws IOException {
        Path log = Path.of(sqlite.file() + "-wal");
        return Files.exists(log) ? Files.size(log) : 0;
    }

    @Override
    public void close() {
        openResources.ifPresent(resources -> {
            openResources = Optional.empty();
            awaitRunningReads();
            resources.readers().close();
            try {
                resources.writer().close();
                resources.writer().connection().close();
                LOG.debug("Journal closed [{}]", name);
            } catch (SQLException e) {
                LOG.warn("Journal was not closed cleanly; it will be checked at the next start [{}]", name, e);
            } finally {
                resources.ownership().close();
            }
        });
    }

    /** The pool cannot abort an SQLite connection. A read that outlived the writer would create the write-ahead log again. */
    private void awaitRunningReads() {
        try {
            if (runningReads.writeLock().tryLock(MAX_CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)) {
                runningReads.writeLock().unlock();
            } else {
                LOG.warn("Journal is closed during a read; it will be checked at the next start [{}]", name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
