package io.quorate.consensus.journal.mysql;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.JournalStore;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.SnapshotTable;
import io.quorate.consensus.journal.store.StoreSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A journal in InnoDB tables on MySQL 5.7 or later, or MariaDB. A named lock keeps out a second writer, and every write
 * transaction checks that no other process has taken over. A transaction that fails after its first change is never
 * retried, and its connection is discarded. docs/internals/adr/0004 gives the reasons for the settings.
 */
public final class MysqlStore implements JournalStore {

    private static final Logger LOG = LoggerFactory.getLogger(MysqlStore.class);

    /** The resources that exist only while the store is open. */
    private record OpenResources(MysqlOwnership ownership, HikariDataSource readers, int maxPayloadBytes) {}

    private final StoreSettings settings;
    private final MysqlConnections connections;
    private final String name;

    /** Written by the writer thread and read by the reader threads. */
    private volatile Optional<OpenResources> openResources = Optional.empty();

    /** The write connection; null after a failure, until the next write. For the writer's thread only. */
    private @Nullable Session writer;

    public MysqlStore(StoreSettings settings) {
        this.settings = settings;
        this.connections = new MysqlConnections(settings.mysql());
        this.name = connections.name();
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
        MysqlOwnership ownership = new MysqlOwnership(name, connections);
        boolean succeeded = false;
        try {
            connections.createMissingSchema();
            // Check for other writers before taking the lock as well as after. If nodes use this schema as a shared
            // backend, merely taking the lock would make their leader resign.
            try (Connection connection = connections.open()) {
                OtherWriters.requireNone(name, new Session(connection), settings.mysql());
            }
            Session session = ownership.lock();
            OtherWriters.requireNone(name, session, settings.mysql());
            int maxPayloadBytes = MysqlServerCheck.check(name, session, settings.mysql());
            MysqlTables.ensureCreated(name, session, settings.mysql());
            ownership.beginEpoch();
            SnapshotTable.dropUnfinished(session);
            session.connection().commit();
            openResources = Optional.of(new OpenResources(ownership, createReaderPool(), maxPayloadBytes));
            succeeded = true;
            LOG.info("Journal open [{}]", name);
        } catch (SQLException e) {
            throw connections.toJournalException("opening it", e);
        } finally {
            if (!succeeded) {
                ownership.close();
            }
        }
    }

    private HikariDataSource createReaderPool() {
        HikariConfig pool = new HikariConfig();
        pool.setPoolName("journal-readers");
        pool.setDataSource(connections.dataSource());
        // All statements of one read see the same state.
        pool.setAutoCommit(false);
        pool.setMaximumPoolSize(settings.readConnections());
        pool.setMinimumIdle(0);
        pool.setConnectionTimeout(Math.max(250, settings.readTimeout().toMillis()));
        pool.setInitializationFailTimeout(-1);
        return new HikariDataSource(pool);
    }

    @Override
    public <T> T write(Work<T> work) {
        OpenResources resources = requireOpen();
        boolean succeeded = false;
        try {
            Session session = beginWrite(resources.ownership());
            T result = work.run(session);
            session.connection().commit();
            succeeded = true;
            return result;
        } catch (SQLException e) {
            throw connections.toJournalException("writing", e);
        } finally {
            if (!succeeded) {
                abortWriter();
            }
        }
    }

    /**
     * Starts a write transaction and verifies ownership. Nothing is written yet, so a connection that was lost while
     * idle is replaced without failing the write. If the server refuses the new connection, the write fails at once, so
     * that another node can take over.
     */
    private Session beginWrite(MysqlOwnership ownership) throws SQLException {
        boolean isReused = writer != null;
        long startNanos = System.nanoTime();
        try {
            Session session = writer();
            connections.setLossDetection(session.connection(), true);
            MysqlServerCheck.rejectReadOnly(session, settings.mysql());
            ownership.verifyEpoch(session);
            // Stop detecting lost connections: from this point on, closing the connection would fail the write.
            connections.setLossDetection(session.connection(), false);
            return session;
        } catch (SQLException e) {
            if (!isReused
                    || System.nanoTime() - startNanos
                            >= settings.mysql().socketTimeout().toNanos()) {
                throw e;
            }
            abortWriter();
            return beginWrite(ownership);
        }
    }

    private Session writer() throws SQLException {
        Session writerSession = writer;
        if (writerSession == null) {
            writerSession = new Session(connections.openForWriting());
            writer = writerSession;
        }
        return writerSession;
    }

    /** Aborts the connection. The server then rolls back any open transaction. */
    private void abortWriter() {
        Session writerSession = writer;
        writer = null;
        if (writerSession != null) {
            MysqlConnections.abort(writerSession.connection());
        }
    }

    @Override
    public <T> T read(Work<T> work) {
        try (Connection connection = requireOpen().readers().getConnection();
                Session session = new Session(connection)) {
            T result = work.run(session);
            connection.rollback();
            return result;
        } catch (SQLException e) {
            throw connections.toJournalException("reading", e);
        }
    }

    private OpenResources requireOpen() {
        return openResources.orElseThrow(() -> new JournalException("The journal in " + name + " is not open."));
    }

    @Override
    public String lockingClause() {
        // A locking read waits for any earlier commit that is still in progress after its reply was lost. The
        // sequence number that it reads therefore cannot change afterwards.
        return " FOR UPDATE";
    }

    @Override
    public int streamingFetchSize() {
        // This value makes Connector/J stream rows instead of buffering the result.
        return Integer.MIN_VALUE;
    }

    @Override
    public int maxPayloadBytes() {
        return requireOpen().maxPayloadBytes();
    }

    @Override
    public Optional<Duration> keepAliveInterval() {
        return Optional.of(settings.mysql().renewInterval());
    }

    @Override
    public void keepAlive() {
        if (openResources.isEmpty()) {
            return;
        }
        try {
            openResources.get().ownership().renew();
            Session writerSession = writer;
            if (writerSession != null && !writerSession.connection().isValid(1)) {
                LOG.info("Journal's connection was lost while idle; the next write reconnects [{}]", name);
                abortWriter();
            }
        } catch (SQLException | JournalException e) {
            LOG.warn("Journal's lock could not be renewed: {} [{}]", e.getMessage(), name);
        }
    }

    @Override
    public void close() {
        openResources.ifPresent(resources -> {
            openResources = Optional.empty();
            resources.readers().close();
            abortWriter();
            resources.ownership().close();
        });
    }
}
