package io.quorate.consensus.log.shared;

import static io.quorate.consensus.log.ReplicatedLogContract.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.LongTestSlices;
import io.quorate.consensus.journal.mysql.MysqlConnections;
import io.quorate.consensus.journal.shared.SharedStore;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.Session;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backend failures must never cause two leaders or lose an acknowledged change. */
@Tag("long")
class SynchronousBackendIT {

    private static final String START_MEMBER = "START GROUP_REPLICATION USER = 'repl', PASSWORD = 'repl'";

    @TempDir
    private Path folder;

    @Test
    void losesNoWriteWhenASingleServerIsPausedAndKilled() {
        try (SandboxServer server =
                        TestServers.sandbox(ServerDistribution.MYSQL_8_0).start(ServerDistribution.MYSQL_8_0);
                SharedLogs logs = new SharedLogs(server::execute)) {
            logs.startAll(List.of(server.port(), server.port(), server.port()));
            try (Workload workload = new Workload(logs)) {
                server.pause();
                waitUntil(() -> logs.nodes.stream()
                        .allMatch(log ->
                                log.problem().isPresent() && !log.leadership().isLeader()));
                server.resume();
                workload.awaitProgress();
                server.kill();
                server.start();
                workload.assertNothingLost();
            }
        }
    }

    @Test
    @Tag(LongTestSlices.NEEDS_SETUP)
    void losesNoWriteOnGaleraWhenEachNodeWritesToADifferentMember() throws IOException {
        try (GaleraCluster galera = new GaleraCluster(folder)) {
            galera.start();
            try (SharedLogs logs = new SharedLogs(sql -> galera.execute(0, sql))) {
                logs.startAll(galera.ports);
                try (Workload workload = new Workload(logs)) {
                    int isolatedMember = logs.awaitLeaderIndex();
                    galera.execute(isolatedMember, "SET GLOBAL wsrep_provider_options = 'gmcast.isolate=1'");
                    waitUntil(() -> logs.awaitLeaderIndex() != isolatedMember
                            && logs.nodes.get(isolatedMember).problem().isPresent());
                    workload.awaitProgress();
                    galera.execute(isolatedMember, "SET GLOBAL wsrep_provider_options = 'gmcast.isolate=0'");
                    waitUntil(() -> galera.isSynced(isolatedMember));

                    int pausedMember = logs.awaitLeaderIndex();
                    galera.signal(pausedMember, "STOP");
                    waitUntil(() -> logs.awaitLeaderIndex() != pausedMember);
                    workload.awaitProgress();
                    galera.signal(pausedMember, "CONT");
                    workload.assertNothingLost();
                }
            }
        }
    }

    /** Galera reports an aborted transaction on the session's next command, which here prepares the UPDATE. */
    @Test
    @Tag(LongTestSlices.NEEDS_SETUP)
    void aTransactionThatGaleraAbortedDoesNotContinue() throws IOException {
        try (GaleraCluster galera = new GaleraCluster(folder)) {
            galera.start();
            try (SharedLogs logs = new SharedLogs(sql -> galera.execute(0, sql))) {
                SharedStore store = new SharedStore(
                        logs.settings(galera.ports.get(0), Map.of()).mysql(), Duration.ofMinutes(1));
                store.open();
                store.connect();
                Supplier<String> epochReader =
                        () -> store.run(session -> session.queryText("SELECT epoch FROM journal_lease"));
                galera.execute(1, "SET GLOBAL wsrep_sync_wait = 7");
                galera.execute(0, "SET GLOBAL wsrep_sync_wait = 7");

                assertThatThrownBy(() -> store.write(session -> {
                            session.queryText("SELECT epoch FROM journal_lease FOR UPDATE");
                            galera.execute(1, "UPDATE " + logs.schema + ".journal_lease SET epoch = 1");
                            // Returns once this member has applied the other member's update.
                            galera.execute(0, "START TRANSACTION");
                            return session.update("UPDATE journal_lease SET epoch = ?", 2);
                        }))
                        .isInstanceOf(JournalException.class);

                store.connect();
                assertThat(epochReader.get()).isEqualTo("1");
                store.close();
            }
        }
    }

    @Test
    @Tag(LongTestSlices.NEEDS_SETUP)
    void losesNoWriteOnGaleraWhenAllNodesWriteThroughHaproxy() throws IOException {
        try (GaleraCluster galera = new GaleraCluster(folder);
                BackendProxy proxy = new BackendProxy(folder)) {
            galera.start();
            galera.execute(0, BackendProxy.CREATE_HEALTH_CHECK_USER);
            proxy.routeWithFallback(galera.ports.get(0), galera.ports.get(1));
            try (SharedLogs logs = new SharedLogs(sql -> galera.execute(0, sql))) {
                logs.startAll(List.of(proxy.port, proxy.port, proxy.port));
                try (Workload workload = new Workload(logs)) {
                    galera.signal(0, "KILL");
                    workload.assertNothingLost();
                }
            }
        }
    }

    @Test
    void losesNoWriteWhenGroupReplicationLosesItsPrimary() throws IOException {
        List<SandboxServer> members = new ArrayList<>();
        try (BackendProxy proxy = new BackendProxy(folder)) {
            startGroup(members);
            proxy.routeTo(members.get(0).port());
            try (SharedLogs logs = new SharedLogs(members.get(0)::execute)) {
                logs.startAll(List.of(proxy.port, proxy.port, proxy.port));
                try (Workload workload = new Workload(logs)) {
                    members.get(0).pause();
                    waitUntil(() -> logs.nodes.stream()
                            .noneMatch(log -> log.leadership().isLeader()));
                    members.get(0).resume();
                    workload.awaitProgress();
                    members.get(0).kill();
                    proxy.routeTo(members.get(1).port());
                    workload.assertNothingLost();
                }
            }
        } finally {
            members.forEach(SandboxServer::close);
        }
    }

    @Test
    void losesNoWriteBehindMysqlRouterWhenThePrimaryDiesAndReturns() throws IOException, SQLException {
        List<SandboxServer> members = new ArrayList<>();
        try {
            startGroup(members);
            SandboxServer oldPrimary = members.get(0);
            try (MysqlRouter router = new MysqlRouter(folder, oldPrimary);
                    SharedLogs logs = new SharedLogs(oldPrimary::execute)) {
                logs.startAll(List.of(router.port, router.port, router.port));
                assertALoginKillsNoReusedThread(new MysqlConnections(
                        logs.settings(router.port, Map.of()).mysql()));
                try (Workload workload = new Workload(logs)) {
                    oldPrimary.kill();
                    waitUntil(() -> !members.get(1).reportsReadOnly());
                    workload.awaitProgress();

                    // A new connection must not go back to the former primary, which is now read-only.
                    oldPrimary.start();
                    oldPrimary.execute("SET GLOBAL group_replication_bootstrap_group = OFF", START_MEMBER);
                    awaitAllOnline(members.get(1));
                    assertThat(logs.start(router.port).problem()).isEmpty();
                    workload.assertNothingLost();
                }
            }
        } finally {
            members.forEach(SandboxServer::close);
        }
    }

    /** Router keeps the server's side of a closed connection for the next client. */
    private static void assertALoginKillsNoReusedThread(MysqlConnections connections) throws SQLException {
        List<String> threadIds = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            try (Connection connection = connections.open()) {
                threadIds.add(new Session(connection).queryText("SELECT CONNECTION_ID()"));
                if (i % 4 == 3) {
                    MysqlConnections.abort(connection);
                }
            }
        }
        assertThat(Set.copyOf(threadIds)).hasSizeLessThan(threadIds.size());
    }

    /** The member weights make the group elect its primaries in list order. */
    private static void startGroup(List<SandboxServer> members) {
        List<String> addresses = Stream.generate(() -> "127.0.0.1:" + FreePort.allocate())
                .limit(3)
                .toList();
        String groupName = UUID.randomUUID().toString();
        for (int i = 0; i < 3; i++) {
            SandboxServer member = TestServers.sandbox(ServerDistribution.MYSQL_9)
                    .start(ServerSpec.of(ServerDistribution.MYSQL_9)
                            .with(
                                    "plugin-load-add=group_replication.so",
                                    "group-replication-start-on-boot=OFF",
                                    "group-replication-group-name=" + groupName,
                                    "group-replication-local-address=" + addresses.get(i),
                                    "group-replication-group-seeds=" + String.join(",", addresses),
                                    "group-replication-ip-allowlist=127.0.0.1",
                                    "group-replication-recovery-get-public-key=ON",
                                    "group-replication-member-weight=" + (90 - i),
                                    "group-replication-bootstrap-group=" + (i == 0 ? "ON" : "OFF")));
            members.add(member);
            member.execute(START_MEMBER);
        }
        awaitAllOnline(members.get(0));
    }

    private static void awaitAllOnline(SandboxServer member) {
        waitUntil(() -> member.queryOne(
                        "SELECT COUNT(*) FROM performance_schema.replication_group_members WHERE member_state = 'ONLINE'")
                .equals(Optional.of("3")));
    }
}
