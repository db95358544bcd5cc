package io.quorate.app.log;

import com.typesafe.config.Config;
import io.quorate.app.process.ErrorText;
import io.quorate.app.settings.JournalSettingsMapper;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.consensus.journal.mysql.MysqlConnections;
import io.quorate.consensus.journal.mysql.OtherWriters;
import io.quorate.consensus.journal.sqlite.DataFile;
import io.quorate.consensus.journal.store.ElectionRow;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.StoreSettings;
import io.quorate.consensus.log.SingleNodeLog;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a node in single-node mode be the leader only while no orchestrator or ham4db process is active on the same
 * database, so that two programs never fail over the same servers. An active process is recognized by its row in the
 * election table, which is read once per second.
 */
final class OrchestratorWatch {

    private static final Logger LOG = LoggerFactory.getLogger(OrchestratorWatch.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final SingleNodeLog log;
    private final Optional<DataFile> sqlite;
    private final Optional<MysqlConnections> mysql;
    private final ScheduledExecutorService executor = PeriodicTask.newDaemonScheduler("orchestrator-watch");
    private final CompletableFuture<Void> firstCheckDone = new CompletableFuture<>();
    private @Nullable Session session;
    private boolean isFailing;
    private volatile Optional<String> blockReason = Optional.empty();

    /**
     * Must be called before the replicated log starts. Keeps the node from becoming the leader until the first
     * check has run.
     */
    OrchestratorWatch(Configuration configuration, Config akkaConfig, SingleNodeLog log) {
        this.log = log;
        this.sqlite =
                JournalSettingsMapper.separateSqliteDataFile(configuration).map(DataFile::new);
        this.mysql = JournalSettingsMapper.isMysql(configuration)
                ? Optional.of(new MysqlConnections(StoreSettings.from(akkaConfig.getConfig("quorate.journal.store"))
                        .mysql()))
                : Optional.empty();
        log.setLeadershipAllowed(false);
    }

    /** Completes after the first check. */
    CompletionStage<Void> start() {
        var _ = executor.scheduleWithFixedDelay(this::check, 0, 1, TimeUnit.SECONDS);
        return firstCheckDone;
    }

    Optional<String> blockReason() {
        return blockReason;
    }

    /** Waits for a running read of the SQLite file, which could otherwise create files after the node has stopped. */
    void stop() {
        executor.execute(this::disconnect);
        if (!PeriodicTask.shutDownAndWait(executor, sqlite.isPresent() ? STOP_TIMEOUT : Duration.ZERO)) {
            LOG.debug("The node stops during a read of orchestrator's election row");
        }
    }

    private void check() {
        try {
            Optional<String> conflict = electionRowHolder().map(ElectionRow::conflictMessage);
            if (!conflict.equals(blockReason)) {
                conflict.ifPresentOrElse(
                        reason -> LOG.warn("This node cannot become the leader: {}", reason),
                        () -> LOG.info("Orchestrator's election row is no longer held; this node is now the leader"));
            }
            blockReason = conflict;
            isFailing = false;
        } catch (SQLException | RuntimeException e) {
            if (!isFailing) {
                LOG.warn("Cannot read orchestrator's election row; using the previous result: {}", ErrorText.of(e));
            }
            isFailing = true;
            disconnect();
        }
        log.setLeadershipAllowed(blockReason.isEmpty());
        firstCheckDone.complete(null);
    }

    private Optional<String> electionRowHolder() throws SQLException {
        if (mysql.isEmpty()) {
            return sqlite.isEmpty() ? Optional.empty() : sqlite.get().activeOrchestratorNode();
        }
        if (session == null) {
            session = new Session(mysql.get().openWithLossDetection());
        }
        return OtherWriters.activeOrchestratorNode(session);
    }

    private void disconnect() {
        if (session != null) {
            MysqlConnections.abort(session.connection());
            session = null;
        }
    }
}
