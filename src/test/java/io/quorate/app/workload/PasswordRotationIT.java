package io.quorate.app.workload;

import static io.quorate.app.workload.InitializedCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.app.RetryingWriter;
import io.quorate.app.command.RotatePasswordCommand;
import io.quorate.client.Finding;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import io.quorate.setup.MySqlAccount;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** {@code quorate rotate-password} and the findings about passwords, on what {@code init} and {@code prepare} produce, under load. */
@Tag("long")
class PasswordRotationIT {

    private static final String REPLICATION_STALE = "replication_password_stale";
    private static final String MONITORING_STALE = "monitoring_password_stale";

    private static final String UNFINISHED = "password_rotation_unfinished";

    private final InitializedCluster cluster = new InitializedCluster();
    private final StringWriter output = new StringWriter();
    private @Nullable RetryingWriter writer;

    @TempDir
    private Path folder;

    private void start(ServerDistribution distribution) throws IOException {
        cluster.start(distribution, folder);
        RetryingWriter.prepare(cluster.primary());
        cluster.awaitCaughtUp();
        cluster.awaitLosslessAndReady();
        writer = RetryingWriter.start(cluster.servers());
    }

    @AfterEach
    void stop() {
        System.out.println(output);
        try (cluster) {
            if (writer != null) {
                writer.close();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void rotatesBothAccountsAndThenFailsOver(ServerDistribution distribution) throws Exception {
        start(distribution);
        SandboxServer replica = cluster.servers().get(1);
        if (distribution.isMariaDb()) {
            replica.execute("STOP SLAVE", "CHANGE MASTER TO MASTER_HEARTBEAT_PERIOD = 3", "START SLAVE");
        } else {
            replica.execute("SET GLOBAL super_read_only = ON");
        }
        List<String> newPasswords = new ArrayList<>();
        for (MySqlAccount account : MySqlAccount.values()) {
            String old = password(account);
            assertThat(rotate(account)).as("no consent").isEqualTo(3);
            assertThat(password(account)).isEqualTo(old);

            assertThat(rotate(account, "--yes")).isEqualTo(3);
            String fresh = password(account);
            newPasswords.add(fresh);
            assertThat(rotate(account)).as("the node has not switched").isEqualTo(3);
            assertThat(password(account)).isEqualTo(fresh).isNotEqualTo(old);
            assertAccepted(account, old, fresh);

            cluster.copyFilesAndReload();
            completeRotation(account);
            assertHasOnly(account, fresh, old);
        }
        cluster.awaitLosslessAndReady();
        assertThat(cluster.recoveries()).isEmpty();
        assertNoFileHolds(newPasswords);
        if (distribution.isMariaDb()) {
            assertThat(replica.queryColumn("SHOW ALL SLAVES STATUS", "Slave_heartbeat_period"))
                    .contains("3.0");
        }

        cluster.primary().kill();
        assertFailsOverWithReplica();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void reportsPasswordsChangedByHandUntilTheAdviceIsFollowed(ServerDistribution distribution) throws Exception {
        start(distribution);
        // The node must have seen MariaDB's channels once with their old password.
        var watchedUntil = cluster.lastProbeOfPrimary().plusSeconds(12);
        await().atMost(TIMEOUT).until(() -> cluster.lastProbeOfPrimary().isAfter(watchedUntil));
        List<Optional<String>> failedLogins = failedLogins();

        cluster.primary().execute("ALTER USER quorate_replication@'127.0.0.1' IDENTIFIED BY 'by-hand-1'");
        await().atMost(TIMEOUT).until(() -> findings(REPLICATION_STALE).size() == 1);
        Files.writeString(passwordFile(MySqlAccount.REPLICATION), "by-hand-1\n");
        cluster.copyFilesAndReload();
        await().atMost(TIMEOUT).until(() -> findings(REPLICATION_STALE).size() == 2);
        assertThat(failedLogins()).isEqualTo(failedLogins);
        for (Finding finding : findings(REPLICATION_STALE)) {
            assertThat(cluster.runClient(finding.action().command().orElseThrow()))
                    .isZero();
        }
        cluster.awaitLosslessAndReady();

        cluster.primary()
                .execute(
                        "ALTER USER quorate@'127.0.0.1' IDENTIFIED BY 'by-hand-2'",
                        "ALTER USER quorate_replication@'127.0.0.1' IDENTIFIED BY 'by-hand-3'");
        await().atMost(TIMEOUT)
                .until(() -> !findings(MONITORING_STALE).isEmpty()
                        && !findings(REPLICATION_STALE).isEmpty());
        for (MySqlAccount account : List.of(MySqlAccount.MONITORING, MySqlAccount.REPLICATION)) {
            assertThat(rotate(account, "--yes")).isEqualTo(3);
            cluster.copyFilesAndReload();
            completeRotation(account);
        }
        cluster.awaitLosslessAndReady();

        cluster.primary().kill();
        assertFailsOverWithReplica();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void waitsForServersAndSurvivesAFailoverInTheMiddle(ServerDistribution distribution) throws Exception {
        start(distribution);
        MySqlAccount account = MySqlAccount.REPLICATION;
        String old = password(account);
        SandboxServer first = cluster.servers().get(1);
        SandboxServer second = cluster.servers().get(2);

        assertThat(cluster.runClient("quorate-client stop-replica " + second.key()))
                .isZero();
        assertThat(rotate(account, "--yes", "--wait=1")).isEqualTo(3);
        assertThat(password(account)).as("a replica lacks the new password").isEqualTo(old);
        assertThat(cluster.runClient("quorate-client start-replica " + second.key()))
                .isZero();
        assertThat(rotate(account)).isEqualTo(3);
        String fresh = password(account);
        assertThat(fresh).isNotEqualTo(old);
        cluster.copyFilesAndReload();

        cluster.awaitLosslessAndReady();
        assertAccepted(account, old, fresh);

        // A lock holds back each applier, so that the primary dies while the relay logs have unapplied commits.
        CompletableFuture<Integer> run;
        try (Connection firstLock = lockWrites(first);
                Connection secondLock = lockWrites(second)) {
            awaitMoreWrites();
            if (distribution.isMariaDb()) {
                assertThat(rotate(account)).as("the relay logs are not applied").isEqualTo(3);
                await().atMost(TIMEOUT)
                        .until(() -> first.replication().isRunning()
                                && second.replication().isRunning());
            }
            run = CompletableFuture.supplyAsync(() -> rotate(account));
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> Stream.of(first, second)
                                    .anyMatch(replica -> !replica.replication().isRunning())
                            || output.toString().contains("replicates with the new password"));
            cluster.primary().kill();
            assertThat(firstLock.isValid(0) && secondLock.isValid(0)).isTrue();
        }
        assertThat(run.get()).isEqualTo(3);
        SandboxServer successor = awaitFailoverWithReplica();
        assertThat(rotate(account, "--force")).as("the former primary is down").isEqualTo(3);

        assertThat(cluster.runClient(
                        "quorate-client forget " + cluster.primary().key()))
                .isZero();
        await().atMost(TIMEOUT).until(() -> rotate(account, "--force") == 0);
        assertThatThrownBy(() -> logIn(successor, account, old)).isInstanceOf(SQLException.class);
        assertFailsOverWithReplica();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void getsPastAReplicaThatIsDown(ServerDistribution distribution) throws Exception {
        start(distribution);
        SandboxServer absent = cluster.servers().get(2);
        Map<MySqlAccount, String> old = new EnumMap<>(MySqlAccount.class);
        absent.kill();

        for (MySqlAccount account : MySqlAccount.values()) {
            String before = password(account);
            old.put(account, before);
            await().atMost(TIMEOUT)
                    .until(() ->
                            rotate(account, "--yes") == 3 && !password(account).equals(before));
            cluster.copyFilesAndReload();
            await().atMost(TIMEOUT)
                    .until(() -> rotate(account, "--force") == 3
                            && cluster.servers().subList(0, 2).stream()
                                    .allMatch(server -> isRefused(server, account, before)));
        }

        absent.start();
        // The nodes cannot log in to the replica, and the replica cannot log in to the primary.
        await().atMost(TIMEOUT).until(() -> {
            boolean isComplete = true;
            for (MySqlAccount account : MySqlAccount.values()) {
                isComplete &= !isRotating(account) || rotate(account, "--wait=2") == 0;
            }
            return isComplete;
        });
        for (MySqlAccount account : MySqlAccount.values()) {
            assertHasOnly(account, password(account), Objects.requireNonNull(old.get(account)));
        }
        if (!distribution.isMariaDb()) {
            assertThat(absent.queryOne("SELECT @@super_read_only")).contains("1");
        }
        cluster.awaitLosslessAndReady();
        cluster.primary().kill();
        assertFailsOverWithReplica();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aCancelledRotationReturnsToTheOldPassword(ServerDistribution distribution) throws Exception {
        start(distribution);
        MySqlAccount account = MySqlAccount.REPLICATION;
        String old = password(account);
        InstanceKey stopped = cluster.servers().get(2).key();
        assertThat(rotate(account, "--cancel")).as("nothing to cancel").isZero();

        assertThat(cluster.runClient("quorate-client stop-replica " + stopped)).isZero();
        assertThat(rotate(account, "--yes", "--wait=1")).isEqualTo(3);
        String abandoned = Files.readString(pendingFile(account)).strip();
        await().atMost(TIMEOUT).until(() -> findings(UNFINISHED).size() == 1);
        assertThat(rotate(account, "--cancel")).as("a replica is still stopped").isZero();
        assertThat(cluster.runClient("quorate-client start-replica " + stopped)).isZero();
        SandboxTopology.awaitCaughtUp(cluster.servers().get(2), cluster.primary(), TIMEOUT);
        assertHasOnly(account, old, abandoned);
        await().atMost(TIMEOUT).until(() -> findings(UNFINISHED).isEmpty());

        assertThat(rotate(account, "--yes")).isEqualTo(3);
        abandoned = password(account);
        cluster.copyFilesAndReload();
        await().atMost(TIMEOUT)
                .until(() -> cluster.runClient("quorate-client set-replication-password " + stopped) == 0);
        assertThat(rotate(account, "--cancel"))
                .as("the node has the new password")
                .isEqualTo(3);
        assertThat(password(account)).isEqualTo(old);
        assertAccepted(account, old, abandoned);
        cluster.copyFilesAndReload();
        completeRotation(account);
        assertHasOnly(account, old, abandoned);

        cluster.awaitLosslessAndReady();
        cluster.primary().kill();
        assertFailsOverWithReplica();
    }

    @Test
    void namesStrictPasswordValidationBeforeItChangesAnything() throws Exception {
        start(ServerDistribution.MARIADB_10_11);
        MySqlAccount account = MySqlAccount.MONITORING;
        String old = password(account);
        for (SandboxServer server : cluster.servers()) {
            server.execute("SET SESSION sql_log_bin = 0", "INSTALL SONAME 'simple_password_check'");
        }

        assertThat(rotate(account, "--yes")).isEqualTo(3);
        assertThat(isRotating(account)).isFalse();
        String remedy = Pattern.compile("SET GLOBAL \\w+ = \\w+")
                .matcher(output.toString())
                .results()
                .findFirst()
                .orElseThrow()
                .group();

        cluster.primary().execute(remedy);
        assertThat(rotate(account, "--yes")).isEqualTo(3);
        cluster.copyFilesAndReload();
        completeRotation(account);
        assertHasOnly(account, password(account), old);
    }

    private Path pendingFile(MySqlAccount account) {
        return cluster.setup().root().resolve("rotation").resolve(account.fileName);
    }

    private boolean isRotating(MySqlAccount account) {
        return Files.exists(pendingFile(account));
    }

    private void assertHasOnly(MySqlAccount account, String password, String dropped) throws SQLException {
        assertAccepted(account, password);
        assertThat(cluster.servers()).allMatch(server -> isRefused(server, account, dropped));
    }

    private static boolean isRefused(SandboxServer server, MySqlAccount account, String password) {
        try {
            logIn(server, account, password);
            return false;
        } catch (SQLException e) {
            return e.getErrorCode() == 1045;
        }
    }

    private static Connection lockWrites(SandboxServer replica) throws SQLException {
        Connection connection = replica.connect();
        try (Statement statement = connection.createStatement()) {
            statement.execute("LOCK TABLES " + RetryingWriter.TABLE + " READ");
        }
        return connection;
    }

    private void completeRotation(MySqlAccount account) {
        // The reload runs in the background.
        await().atMost(TIMEOUT).until(() -> rotate(account) == 0);
    }

    private SandboxServer awaitFailoverWithReplica() {
        List<SandboxServer> survivors = cluster.servers().subList(1, 3);
        SandboxServer successor = await().atMost(TIMEOUT)
                .until(
                        () -> survivors.stream()
                                .filter(server -> !server.reportsReadOnly())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        SandboxServer replica = survivors.get(1 - survivors.indexOf(successor));
        await().atMost(TIMEOUT)
                .until(() -> replica.replication().isRunning()
                        && replica.replication().source().equals(Optional.of(successor.key())));
        awaitMoreWrites();
        return successor;
    }

    private void assertFailsOverWithReplica() {
        SandboxServer successor = awaitFailoverWithReplica();
        RetryingWriter load = Objects.requireNonNull(writer);
        load.stop();
        for (SandboxServer server : cluster.servers().subList(1, 3)) {
            if (!server.equals(successor)) {
                SandboxTopology.awaitCaughtUp(server, successor, TIMEOUT);
            }
            assertThat(load.rowsMissingOn(server)).isEmpty();
        }
    }

    private void awaitMoreWrites() {
        RetryingWriter load = Objects.requireNonNull(writer);
        long target = load.acknowledgedCount() + 20;
        await().atMost(TIMEOUT).until(() -> load.acknowledgedCount() > target);
    }

    /** Searches the output, the node's database and Raft log, and the servers' binary logs and relay logs. */
    private void assertNoFileHolds(List<String> passwords) throws IOException {
        assertThat(output.toString()).doesNotContain(passwords);
        List<Path> files = new ArrayList<>();
        try (Stream<Path> ofNode = Files.walk(folder)) {
            ofNode.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().endsWith("-password"))
                    .forEach(files::add);
        }
        for (SandboxServer server : cluster.servers()) {
            assertThat(server.logTail()).doesNotContain(passwords);
            try (Stream<Path> ofServer = Files.list(server.dataFolder())) {
                ofServer.filter(file -> file.toString().matches(".*\\.\\d{6}")).forEach(files::add);
            }
        }
        List<Path> withStatements = new ArrayList<>();
        for (Path file : files) {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            assertThat(passwords).as("%s", file).noneMatch(content::contains);
            if (content.contains("ALTER USER IF EXISTS")) {
                withStatements.add(file);
            }
        }
        assertThat(withStatements).hasSizeGreaterThanOrEqualTo(cluster.servers().size());
    }

    private List<Optional<String>> failedLogins() {
        return cluster.servers().stream()
                .map(server -> server.queryColumn("SHOW GLOBAL STATUS LIKE 'Aborted_connects'", "Value"))
                .toList();
    }

    private List<Finding> findings(String code) {
        return cluster.findings().all().stream()
                .filter(finding -> finding.code().equals(code))
                .toList();
    }

    private Path passwordFile(MySqlAccount account) {
        return cluster.nodeFiles().resolve("quorate").resolve(account.fileName);
    }

    private String password(MySqlAccount account) throws IOException {
        return Files.readString(passwordFile(account)).strip();
    }

    private void assertAccepted(MySqlAccount account, String... passwords) throws SQLException {
        for (SandboxServer server : cluster.servers()) {
            for (String password : passwords) {
                logIn(server, account, password);
            }
        }
    }

    private static void logIn(SandboxServer server, MySqlAccount account, String password) throws SQLException {
        DriverManager.getConnection(
                        "jdbc:mysql://" + server.key() + "/?allowPublicKeyRetrieval=true",
                        account == MySqlAccount.REPLICATION ? "quorate_replication" : "quorate",
                        password)
                .close();
    }

    private int rotate(MySqlAccount account, String... options) {
        PrintWriter out = new PrintWriter(output, true);
        return new CommandLine(new RotatePasswordCommand(
                        Map.of("QUORATE_MYSQL_ADMIN_PASSWORD", "", "QUORATE_API", cluster.url()), Optional.empty()))
                .setOut(out)
                .setErr(out)
                .execute(Stream.concat(
                                Stream.of(
                                        account.label(),
                                        "--setup=" + cluster.setup().root()),
                                Stream.of(options))
                        .toArray(String[]::new));
    }
}
