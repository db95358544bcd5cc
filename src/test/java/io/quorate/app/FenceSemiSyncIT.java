package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.app.cluster.SmallDisk;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.control.act.operations.executor.ForcedReadOnly;
import io.quorate.demo.sandbox.HeldRequest;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.health.ReleasedCommits;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FenceSemiSyncIT {

    private static final ServerDistribution MARIADB = ServerDistribution.MARIADB_11_4;
    private static final String WAITING_SESSION =
            "SELECT id FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync%'";

    private final ReleasedCommits releases = new ReleasedCommits();

    /** MariaDB ends the semi-sync wait of a whole commit group when one of its sessions is killed. */
    @Test
    void aFenceAcknowledgesNoWaitingCommit() throws ServerException {
        try (SandboxServer primary = TestServers.sandbox(MARIADB)
                        .start(ServerSpec.of(MARIADB).with(LosslessSemiSync.options(MARIADB)));
                ConcurrentWriters writers = new ConcurrentWriters(primary);
                ServerWriter first = MySqlFixture.operationsGateway(primary.key());
                ServerWriter second = MySqlFixture.operationsGateway(primary.key())) {
            for (int i = 0; i < 7; i++) {
                writers.connectTo(primary);
            }
            LosslessSemiSync.setSourceEnabled(primary, true);
            awaitThat("every client waits").until(() -> areAllWritersWaiting(primary));
            long rows = writers.acknowledgedRows();

            fence(first, second, Duration.ofSeconds(30));

            assertThat(primary.reportsReadOnly()).isTrue();
            first.clients().disconnect();
            awaitThat("every client has its reply").until(writers::haveAllFailed);
            assertThat(writers.acknowledgedRows()).isEqualTo(rows);
            assertThat(first.probe().semiSync().sourceActive()).isTrue();
        }
    }

    /** A killed session that waited for space repeats its write, and then waits for no replica on behalf of its group. */
    @Test
    void aFenceAcknowledgesNoCommitThatWaitedForDiskSpace() throws ServerException {
        SmallDisk.freezingUnavailabilityReason().ifPresent(Assumptions::abort);
        try (SmallDisk disk = SmallDisk.mountFreezable(8);
                SandboxServer primary = TestServers.sandbox(MARIADB)
                        .start(ServerSpec.of(MARIADB)
                                .with(LosslessSemiSync.options(MARIADB))
                                .with("log-bin=" + disk.folder().resolve("binlog")));
                ConcurrentWriters writers = new ConcurrentWriters(primary);
                ServerWriter first = MySqlFixture.operationsGateway(primary.key());
                ServerWriter second = MySqlFixture.operationsGateway(primary.key())) {
            for (int i = 0; i < 15; i++) {
                writers.connectTo(primary);
            }
            primary.execute("SET GLOBAL binlog_commit_wait_count = 64", "SET GLOBAL binlog_commit_wait_usec = 100000");
            disk.fill();
            awaitThat("every client waits").until(() -> areAllWritersWaiting(primary));
            LosslessSemiSync.setSourceEnabled(primary, true);
            long rows = writers.acknowledgedRows();
            disk.deleteFillerFile();

            fence(first, second, Duration.ofSeconds(30));

            first.clients().disconnect();
            awaitThat("every client has its reply").until(writers::haveAllFailed);
            assertThat(writers.acknowledgedRows()).isEqualTo(rows);
        }
    }

    /** A session that is killed during the stall may lead a commit group, and then waits for no replica. */
    @Test
    void aFenceAcknowledgesNoCommitIfAStalledDiskRecoversMeanwhile() throws ServerException {
        SmallDisk.freezingUnavailabilityReason().ifPresent(Assumptions::abort);
        try (SmallDisk disk = SmallDisk.mountFreezable(8);
                SandboxServer primary = TestServers.sandbox(MARIADB)
                        .start(ServerSpec.of(MARIADB)
                                .with(LosslessSemiSync.options(MARIADB))
                                .with("log-bin=" + disk.folder().resolve("binlog"), "sync-binlog=1"));
                ConcurrentWriters writers = new ConcurrentWriters(primary);
                StallableLink link = StallableLink.to(primary.key().port()).hideTls(true);
                ServerWriter first = MySqlFixture.operationsGateway(primary.key());
                ServerWriter second = MySqlFixture.operationsGateway(new InstanceKey("127.0.0.1", link.port()))) {
            for (int i = 0; i < 7; i++) {
                writers.connectTo(primary);
            }
            disk.freeze();
            awaitThat("every client waits").until(() -> areAllWritersWaiting(primary));
            LosslessSemiSync.setSourceEnabled(primary, true);
            long rows = writers.acknowledgedRows();
            AtomicInteger clients = new AtomicInteger(32);
            HeldRequest lastKill = new HeldRequest(sql -> sql.contains("KILL ") && clients.decrementAndGet() == 0);
            link.hold(lastKill);
            CompletableFuture<Void> recovery = CompletableFuture.runAsync(
                            disk::thaw, CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS))
                    .thenRunAsync(lastKill::deliver, CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS));

            fence(first, second, Duration.ofSeconds(30));

            recovery.join();
            first.clients().disconnect();
            awaitThat("every client has its reply").until(writers::haveAllFailed);
            assertThat(writers.acknowledgedRows()).isEqualTo(rows);
        }
    }

    private static boolean areAllWritersWaiting(SandboxServer primary) {
        return primary.queryOne(
                        "SELECT MIN(command = 'Query' AND time_ms > 500) FROM information_schema.processlist WHERE user = 'shop'")
                .orElseThrow()
                .equals("1");
    }

    /** The fence spares the sessions of its own account, so a table lock of that account outlasts the statement. */
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4", "MARIADB_11_4"})
    void commitsStillWaitAfterAFenceHasFailed(ServerDistribution distribution) throws ServerException, SQLException {
        try (SandboxServer primary = TestServers.sandbox(distribution)
                        .start(ServerSpec.of(distribution).with(LosslessSemiSync.options(distribution)));
                ServerWriter first = MySqlFixture.operationsGateway(primary.key());
                ServerWriter second = MySqlFixture.operationsGateway(primary.key());
                Connection holder = DriverManager.getConnection(
                        "jdbc:mysql://" + primary.key() + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true",
                        "quorate",
                        "quorate");
                Statement statement = holder.createStatement()) {
            primary.execute(
                    "CREATE DATABASE shop", "CREATE TABLE shop.stock (id INT)", "GRANT ALL ON shop.* TO quorate@'%'");
            LosslessSemiSync.setSourceEnabled(primary, true);
            statement.execute("USE shop");
            statement.execute("LOCK TABLES stock WRITE");

            assertThatThrownBy(() -> fence(first, second, Duration.ofSeconds(2)))
                    .isInstanceOf(ServerException.class);

            assertThat(primary.reportsReadOnly()).isFalse();
            assertThat(first.probe().semiSync().sourceActive()).isTrue();
        }
    }

    /** The statements end a wait before the fence does, and the client sees its commit succeed. */
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4,", "MYSQL_8_4, SET", "MARIADB_11_4,", "MARIADB_11_4, SET", "MARIADB_11_4, KILL QUERY"})
    void aFenceNotesWhatHadCommittedBeforeIt(ServerDistribution distribution, @Nullable String statement)
            throws ServerException {
        try (SandboxServer primary = TestServers.sandbox(distribution)
                        .start(ServerSpec.of(distribution).with(LosslessSemiSync.options(distribution)));
                ServerWriter first = MySqlFixture.operationsGateway(primary.key());
                ServerWriter second = MySqlFixture.operationsGateway(primary.key())) {
            primary.execute("CREATE DATABASE shop", "CREATE TABLE shop.stock (id INT PRIMARY KEY)");
            GtidSet replicated = first.readStatus().executed().orElseThrow();
            LosslessSemiSync.setSourceEnabled(primary, true);
            if (statement != null) {
                CompletableFuture<Void> commit = insertAndWait(primary, 1);
                if (statement.equals("SET")) {
                    LosslessSemiSync.setSourceEnabled(primary, false);
                    LosslessSemiSync.setSourceEnabled(primary, true);
                } else {
                    primary.execute(
                            statement + " " + primary.queryOne(WAITING_SESSION).orElseThrow());
                }
                commit.join();
            }
            CompletableFuture<Void> unseen = insertAndWait(primary, 2);

            fence(first, second, Duration.ofSeconds(30));

            assertThat(unseen.handle((result, failure) -> failure).join()).isNotNull();
            awaitThat("the release is noted")
                    .until(() -> !releases.of(primary.key()).isEmpty());
            ReleasedCommits.Release release = releases.of(primary.key()).get(0);
            assertThat(release.committedBefore().countNotIn(replicated)).isEqualTo(statement == null ? 0 : 1);
            assertThat(release.after().countNotIn(release.committedBefore())).isEqualTo(1);
        }
    }

    private static CompletableFuture<Void> insertAndWait(SandboxServer primary, int id) {
        CompletableFuture<Void> commit = CompletableFuture.runAsync(
                () -> primary.execute("INSERT INTO shop.stock VALUES (" + id + ")"), task -> new Thread(task).start());
        awaitThat("the commit waits")
                .until(() -> primary.queryOne(WAITING_SESSION).isPresent());
        return commit;
    }

    private void fence(ServerWriter first, ServerWriter second, Duration limit) throws ServerException {
        ForcedReadOnly.set(
                first,
                second,
                /* superReadOnly= */ true,
                limit,
                releases,
                new ThreadTasks(task -> new Thread(task).start(), InstantSource.system()));
    }
}
