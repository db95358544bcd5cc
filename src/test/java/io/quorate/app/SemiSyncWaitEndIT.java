package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.ClientPrograms;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.LogEnding;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every way in which a commit stops waiting for a semi-sync replica that does not exist: what its client sees, and how the binary
 * log ends. Sources: MySQL, {@code ReplSemiSyncMaster::commitTrx} and {@code close_connections}; MariaDB, {@code
 * Repl_semi_sync_master::commit_trx} and {@code kill_thread_phase_1}.
 */
@SuppressWarnings("NullAway.Init") // Each test calls start.
class SemiSyncWaitEndIT {

    private static final String WAITING_SESSION =
            "SELECT id FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync%'";

    @TempDir
    Path folder;

    private SandboxServer server;
    private boolean isMariaDb;
    private int lastRow;

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void waitsEndAsTheProofAssumes(ServerDistribution distribution) throws Exception {
        server = TestServers.sandbox(distribution)
                .start(ServerSpec.of(distribution).with(LosslessSemiSync.options(distribution)));
        isMariaDb = distribution.isMariaDb();
        server.execute("CREATE DATABASE shop", "CREATE TABLE shop.stock (id INT PRIMARY KEY)");

        checkSettings();
        checkKills();
        checkProcessEnds();
        checkStopGuard();
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_9", "MARIADB_10_11", "MARIADB_11_8"})
    void waitsEndInTheSameWayOnOtherVersions(ServerDistribution distribution) throws Exception {
        waitsEndAsTheProofAssumes(distribution);
    }

    private void checkSettings() {
        CompletableFuture<Boolean> commit = waitingCommit();
        LosslessSemiSync.setSourceEnabled(server, false);
        assertThat(commit.join()).as("semi-sync is disabled").isTrue();

        set("timeout = 300");
        LosslessSemiSync.setSourceEnabled(server, true);
        assertThat(insert("").join()).as("the timeout expires").isTrue();
        set("timeout = 3600000");

        String waitWithoutReplicas = isMariaDb ? "wait_no_slave" : "wait_no_replica";
        commit = waitingCommit();
        set(waitWithoutReplicas + " = OFF");
        if (isMariaDb) {
            // MariaDB does not wake the commits that wait already.
            LosslessSemiSync.setSourceEnabled(server, false);
            commit.join();
            LosslessSemiSync.setSourceEnabled(server, true);
            commit = insert("");
        }
        assertThat(commit.join()).as("no replica is required").isTrue();
        set(waitWithoutReplicas + " = ON");
    }

    private void checkKills() {
        CompletableFuture<Boolean> commit = waitingCommit();
        server.execute("KILL QUERY " + server.queryOne(WAITING_SESSION).orElseThrow());
        if (isMariaDb) {
            assertThat(commit.join()).as("KILL QUERY").isTrue();
            commit = insert("SET STATEMENT max_statement_time = 0.3 FOR ");
        }
        // Neither KILL QUERY on MySQL nor max_statement_time on MariaDB ends the wait.
        awaitWaitingFor(2);

        server.execute("KILL CONNECTION " + server.queryOne(WAITING_SESSION).orElseThrow());
        assertThat(commit.join()).as("KILL CONNECTION").isFalse();
        LosslessSemiSync.setSourceEnabled(server, false);
    }

    private void checkProcessEnds() throws ServerException {
        GtidSet replicated = executed();
        CompletableFuture<Boolean> commit = waitingCommit();
        server.stop();
        assertThat(commit.join()).as("shutdown").isEqualTo(!isMariaDb);
        assertThat(endingAfterStart(replicated)).isEqualTo(LogEnding.SHUTDOWN);

        replicated = executed();
        commit = waitingCommit();
        server.kill();
        assertThat(commit.join()).as("crash").isFalse();
        assertThat(endingAfterStart(replicated)).isEqualTo(LogEnding.CRASH);

        replicated = executed();
        commit = waitingCommit();
        awaitWaitingFor(3);
        LosslessSemiSync.setSourceEnabled(server, false);
        assertThat(commit.join() && insert("").join()).isTrue();
        server.kill();
        assertThat(endingAfterStart(replicated)).isEqualTo(LogEnding.LATE_CRASH);
    }

    private void checkStopGuard() throws Exception {
        runStopGuard();
        assertThat(server.reportsReadOnly())
                .as("a server without semi-sync is left alone")
                .isFalse();

        GtidSet replicated = executed();
        CompletableFuture<Boolean> commit = waitingCommit();
        runStopGuard();
        server.stop();
        assertThat(commit.join()).as("guarded shutdown").isFalse();
        assertThat(endingAfterStart(replicated)).isEqualTo(LogEnding.CRASH);

        replicated = executed();
        LosslessSemiSync.setSourceEnabled(server, true);
        runStopGuard();
        awaitThat("the server has shut down").until(() -> !server.isRunning());
        assertThat(endingAfterStart(replicated)).isEqualTo(LogEnding.SHUTDOWN);
    }

    /** Undoes systemd's quoting, and puts a client for this server on the path. */
    private void runStopGuard() throws IOException, InterruptedException {
        String unit = Files.readString(Path.of("conf/quorate-stop.conf"));
        String script = unit.substring(unit.indexOf("-c '") + 4, unit.lastIndexOf('\''))
                .replace("\\\n", " ")
                .replace("\\'", "'")
                .replace("$$", "$")
                .replace("%%", "%");
        Path client = folder.resolve("mariadb");
        Files.writeString(
                client,
                "#!/bin/bash\n" + new ClientPrograms(server).functions() + (isMariaDb ? "mariadb" : "mysql")
                        + " \"$@\"\n");
        Files.setPosixFilePermissions(client, PosixFilePermissions.fromString("rwx------"));
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", script)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile());
        shell.environment().merge("PATH", folder.toString(), (path, first) -> first + ":" + path);
        shell.environment().put("MAINPID", Long.toString(server.pid()));
        assertThat(shell.start().waitFor())
                .as(Files.readString(folder.resolve("output")))
                .isZero();
    }

    private void set(String assignment) {
        server.execute("SET GLOBAL rpl_semi_sync_" + (isMariaDb ? "master_" : "source_") + assignment);
    }

    /** Completes with true if the client sees the commit succeed. */
    private CompletableFuture<Boolean> insert(String prefix) {
        String statement = prefix + "INSERT INTO shop.stock VALUES (" + ++lastRow + ")";
        return CompletableFuture.runAsync(() -> server.execute(statement), task -> new Thread(task).start())
                .handle((result, failure) -> failure == null);
    }

    private CompletableFuture<Boolean> waitingCommit() {
        LosslessSemiSync.setSourceEnabled(server, false);
        LosslessSemiSync.setSourceEnabled(server, true);
        CompletableFuture<Boolean> commit = insert("");
        awaitWaitingFor(0);
        return commit;
    }

    private void awaitWaitingFor(int seconds) {
        awaitThat("a commit has waited for " + seconds + " s")
                .until(() -> server.queryOne(WAITING_SESSION + " AND time >= " + seconds)
                        .isPresent());
    }

    private GtidSet executed() throws ServerException {
        try (ServerWriter gateway = MySqlFixture.operationsGateway(server.key())) {
            return gateway.readStatus().executed().orElseThrow();
        }
    }

    private LogEnding endingAfterStart(GtidSet replicated) throws ServerException {
        server.start();
        server.execute("SET GLOBAL read_only = OFF");
        try (ServerWriter gateway = MySqlFixture.operationsGateway(server.key())) {
            List<BinaryLogFile> files = gateway.binaryLogs().list();
            return gateway.binaryLogs()
                    .endingBefore(
                            files.get(files.size() - 1).name(),
                            BinlogCoordinates.binary(files.get(files.size() - 2).name(), 4),
                            replicated);
        }
    }
}
