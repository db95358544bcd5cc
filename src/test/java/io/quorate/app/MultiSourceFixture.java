package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The clusters {@code shop} and {@code users}, each with a primary and a replica, and a multi-source replica of both.
 * That replica uses the default channel for {@code shop} and a named channel for {@code users}. The node's only seed is
 * the primary of {@code shop}.
 */
final class MultiSourceFixture implements AutoCloseable {

    static final String SHOP_CHANNEL = "";
    static final String USERS_CHANNEL = "users";

    /** A channel's state on the server. Restarting a channel's I/O thread begins a new relay log. */
    record Channel(InstanceKey source, String relayLog, boolean isRunning) {}

    final SandboxTopology shop;
    final SandboxTopology users;
    final SandboxServer multiSourceReplica;
    final LocalNode node;
    private final boolean isMariaDb;
    private final Map<String, Integer> rowCounts = new HashMap<>();

    /** @param usersSource the server in {@code users} that the multi-source replica reads from */
    MultiSourceFixture(ServerDistribution distribution, String usersSource) {
        isMariaDb = distribution.isMariaDb();
        shop = TestServers.topology(distribution)
                .replicas(1)
                .replica(ReplicaSpec.named("multisource").with("loose-gtid-domain-id=2"))
                .start();
        users = TestServers.topology(distribution)
                .with("loose-gtid-domain-id=2")
                .replicas(1)
                .start();
        multiSourceReplica = shop.server("multisource");
        createSchema(SHOP_CHANNEL, shop);
        createSchema(USERS_CHANNEL, users);
        attachUsersChannel(users.server(usersSource).key());
        node = LocalNode.withSeeds(
                List.of(shop.primary().key()),
                Map.of(
                        "RecoverIntermediateMasterClusterFilters",
                        List.of("*"),
                        "ReplicationCredentialsQuery",
                        "SELECT 'repl', 'repl'",
                        "InstancePollSeconds",
                        1));
    }

    private static String schema(String channel) {
        return channel.equals(SHOP_CHANNEL) ? "shop" : "users";
    }

    private void createSchema(String channel, SandboxTopology cluster) {
        cluster.primary()
                .execute(
                        "CREATE DATABASE " + schema(channel),
                        "CREATE TABLE " + schema(channel) + ".t (id INT PRIMARY KEY)");
        write(channel, cluster.primary());
        cluster.awaitCaughtUp(Duration.ofMinutes(2));
    }

    private void attachUsersChannel(InstanceKey source) {
        String options = "MASTER_HOST='%s', MASTER_PORT=%d, MASTER_USER='repl', MASTER_PASSWORD='repl', MASTER_SSL=0"
                .formatted(source.host(), source.port());
        if (isMariaDb) {
            multiSourceReplica.execute(
                    "CHANGE MASTER 'users' TO " + options + ", MASTER_USE_GTID=slave_pos", "START SLAVE 'users'");
        } else {
            multiSourceReplica.execute(
                    "CHANGE REPLICATION SOURCE TO " + options.replace("MASTER_", "SOURCE_")
                            + ", SOURCE_AUTO_POSITION=1, GET_SOURCE_PUBLIC_KEY=1 FOR CHANNEL 'users'",
                    "START REPLICA FOR CHANNEL 'users'");
        }
    }

    /** Commits five transactions in the cluster of this channel. */
    void write(String channel, SandboxServer primary) {
        for (int i = 0; i < 5; i++) {
            primary.execute(
                    "INSERT INTO " + schema(channel) + ".t VALUES (" + rowCounts.merge(channel, 1, Integer::sum) + ")");
        }
    }

    /** Waits until the server has every row that was written in the cluster of this channel. */
    void awaitRows(String channel, SandboxServer server) {
        awaitThat(server + " has all rows of " + schema(channel))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(server.queryOne("SELECT COUNT(*) FROM " + schema(channel) + ".t"))
                        .contains(String.valueOf(rowCounts.get(channel))));
    }

    boolean hasSchemaOf(String channel, SandboxServer server) {
        return server.queryOne("SHOW DATABASES LIKE '" + schema(channel) + "'").isPresent();
    }

    Optional<Channel> channel(String name) {
        String sourcePrefix = isMariaDb ? "Master_" : "Source_";
        String replicaPrefix = isMariaDb ? "Slave_" : "Replica_";
        try (Connection connection = multiSourceReplica.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(isMariaDb ? "SHOW ALL SLAVES STATUS" : "SHOW REPLICA STATUS")) {
            while (row.next()) {
                if (name.equals(row.getString(isMariaDb ? "Connection_name" : "Channel_Name"))) {
                    return Optional.of(new Channel(
                            new InstanceKey(row.getString(sourcePrefix + "Host"), row.getInt(sourcePrefix + "Port")),
                            row.getString("Relay_Log_File"),
                            "Yes".equals(row.getString(replicaPrefix + "IO_Running"))
                                    && "Yes".equals(row.getString(replicaPrefix + "SQL_Running"))));
                }
            }
            return Optional.empty();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits until new rows of this primary arrive over the channel, which must read from the given source. */
    Channel awaitReplicationOver(String channel, SandboxServer primary, SandboxServer source) {
        awaitThat("channel '" + channel + "' reads from " + source)
                .untilAsserted(() -> assertThat(channel(channel).map(Channel::source))
                        .as("%s", recoverySteps())
                        .contains(source.key()));
        write(channel, primary);
        awaitRows(channel, multiSourceReplica);
        return channel(channel).orElseThrow();
    }

    FleetView view() {
        return node.readModel().view();
    }

    /** Waits until the node shows this many servers in the primary's cluster, all of them healthy. */
    ClusterView awaitHealthy(SandboxServer primary, int serverCount) {
        String name = primary.key().toString();
        awaitThat(name + " is healthy").untilAsserted(() -> {
            assertThat(view().cluster(name)).as("%s", recoverySteps()).isPresent();
            ClusterView cluster = view().cluster(name).orElseThrow();
            assertThat(cluster.id()).isPresent();
            assertThat(cluster.topology().members()).hasSize(serverCount).allMatch(Member::isLastCheckValid);
            assertThat(cluster.topology().members())
                    .filteredOn(member -> member.depth() > 0)
                    .allMatch(Member::isReplicating)
                    .noneMatch(member ->
                            member.instance().map(Instance::gtid).orElseThrow().hasErrant());
        });
        return view().cluster(name).orElseThrow();
    }

    RecoveryRecord.Result awaitRecoveryOf(SandboxServer failedServer) {
        awaitThat("the recovery of " + failedServer + " ends")
                .untilAsserted(() -> assertThat(resultFor(failedServer))
                        .as("%s", recoverySteps())
                        .isPresent());
        RecoveryRecord.Result result = resultFor(failedServer).orElseThrow();
        assertThat(result.isSuccessful()).as("%s", recoverySteps()).isTrue();
        return result;
    }

    private Optional<RecoveryRecord.Result> resultFor(SandboxServer failedServer) {
        return view().state().recoveries().recoveries().stream()
                .filter(recovery -> recovery.failure().key().equals(failedServer.key()))
                .flatMap(recovery -> recovery.result().stream())
                .findFirst();
    }

    List<String> recoverySteps() {
        var history = view().state().recoveries();
        return history.recoveries().stream()
                .flatMap(recovery -> history.stepsOf(recovery.uid()).stream())
                .map(RecoveryStep::message)
                .toList();
    }

    @Override
    public void close() {
        node.close();
        shop.close();
        users.close();
    }
}
