package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes that store their Raft logs in MySQL. Each has its own database and its own proxy to the server. */
@Tag(Rotation.TAG)
class MysqlBackendRaftClusterIT {

    private static final int NODE_COUNT = 3;
    private static final String USER = "quorate_backend";
    private static final String PASSWORD = "s3cret";

    private static final Network NETWORK = new LoopbackNetwork(NODE_COUNT);
    private static final QuorateCluster RAFT_CLUSTER = QuorateCluster.of(
            NETWORK,
            NodeOptions.fromClasspath()
                    .with("BackendDB", "\"mysql\"")
                    .with("RaftBackendGoneSeconds", "8")
                    .with("MySQLOrchestratorHost", "\"127.0.0.1\"")
                    .with("MySQLOrchestratorUser", NodeConfigFile.jsonString(USER))
                    .with("MySQLOrchestratorPassword", NodeConfigFile.jsonString(PASSWORD)));
    private static final KeyClient KEY_CLIENT = new KeyClient(RAFT_CLUSTER);
    private static final List<StallableLink> LINKS = new ArrayList<>();
    private static SandboxServer server;

    @BeforeAll
    static void start() {
        Sandbox sandbox = TestServers.sandbox(ServerDistribution.MYSQL_8_0);
        server = sandbox.start(
                ServerSpec.of(ServerDistribution.MYSQL_8_0).with("innodb-flush-log-at-trx-commit=1", "sync-binlog=1"));
        server.execute("CREATE USER " + USER + "@'%' IDENTIFIED BY '" + PASSWORD + "'");
        for (ClusterNode node : RAFT_CLUSTER.nodes()) {
            String schema = "quorate_" + node.number();
            StallableLink link = StallableLink.to(server.port());
            LINKS.add(link);
            server.execute("CREATE DATABASE " + schema, "GRANT ALL ON " + schema + ".* TO " + USER + "@'%'");
            node.configFile()
                    .set("MySQLOrchestratorPort", Integer.toString(link.port()))
                    .set("MySQLOrchestratorDatabase", NodeConfigFile.jsonString(schema));
        }
        RAFT_CLUSTER.start();
    }

    @AfterAll
    static void stop() {
        RAFT_CLUSTER.close();
        LINKS.forEach(StallableLink::close);
        if (server != null) {
            server.close();
        }
        NETWORK.close();
    }

    /**
     * CI skips this long test, but runs the next two tests, which cover its two parts: a restart after a kill, and the
     * loss of the leader under load.
     */
    @Test
    @Tag("long")
    void aKilledLeaderIsReplacedAndRestartsFromItsDatabase() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(RAFT_CLUSTER, "mysql-leader-killed")) {
            ClusterNode oldLeader = RAFT_CLUSTER.leader();
            oldLeader.kill();
            RAFT_CLUSTER.awaitLeaderAmong(RAFT_CLUSTER.others(oldLeader));
            checkedWorkload.awaitProgress();
            oldLeader.start();
            RAFT_CLUSTER.awaitHealthy();
            checkedWorkload.awaitProgress();
            checkedWorkload.verify();
        }
    }

    @Test
    void killingAllNodesAtOnceLosesNoAcknowledgedWrite() {
        RAFT_CLUSTER.awaitHealthy();
        KEY_CLIENT.write(RAFT_CLUSTER.node(0), "persisted", "1");
        RAFT_CLUSTER.nodes().forEach(node -> node.process().destroyForcibly());
        RAFT_CLUSTER.nodes().forEach(ClusterNode::awaitExit);
        RAFT_CLUSTER.start();
        RAFT_CLUSTER
                .nodes()
                .forEach(node -> assertThat(KEY_CLIENT.read(node, "persisted")).isEqualTo("1"));
    }

    @Test
    void aNodeThatCannotWriteToItsDatabaseExitsAndTheOthersKeepServing() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(RAFT_CLUSTER, "mysql-unreachable")) {
            ClusterNode oldLeader = RAFT_CLUSTER.leader();
            StallableLink link = LINKS.get(oldLeader.number());
            link.cut();
            RAFT_CLUSTER.await(oldLeader + " exits", () -> !oldLeader.isRunning());
            assertThat(oldLeader.process().exitValue()).isEqualTo(1);
            assertThat(oldLeader.logOutput()).contains("The journal in MySQL schema quorate_" + oldLeader.number());
            RAFT_CLUSTER.awaitLeaderAmong(RAFT_CLUSTER.others(oldLeader));
            checkedWorkload.awaitProgress();
            link.restore();
            oldLeader.start();
            RAFT_CLUSTER.awaitHealthy();
            checkedWorkload.awaitProgress();
            checkedWorkload.verify();
        }
    }

    /** There are no writes, so only the node's periodic check can detect the outage. */
    @Test
    void anIdleNodeExitsWhenItsDatabaseStaysUnreachable() {
        RAFT_CLUSTER.awaitHealthy();
        ClusterNode follower = RAFT_CLUSTER.anyFollower();
        StallableLink link = LINKS.get(follower.number());
        link.cut();
        RAFT_CLUSTER.await(follower + " exits", () -> !follower.isRunning());
        assertThat(follower.process().exitValue()).isEqualTo(1);
        assertThat(follower.logOutput())
                .contains("could not be written for 8 s (RaftBackendGoneSeconds)")
                .contains("The other nodes continue");
        KEY_CLIENT.write(RAFT_CLUSTER.others(follower).get(0), "during-outage", "1");
        link.restore();
        follower.start();
        RAFT_CLUSTER.awaitHealthy();
        assertThat(KEY_CLIENT.read(follower, "during-outage")).isEqualTo("1");
    }

    /** Simulates loading one node's dump into another node's database. */
    @Test
    void aNodeStartedOnAnotherNodesDatabaseIsReadmitted() {
        RAFT_CLUSTER.awaitHealthy();
        KEY_CLIENT.write(RAFT_CLUSTER.node(0), "copied", "1");
        ClusterNode leader = RAFT_CLUSTER.leader();
        ClusterNode originalNode = RAFT_CLUSTER.others(leader).get(0);
        ClusterNode clonedNode = RAFT_CLUSTER.others(leader).get(1);
        originalNode.kill();
        clonedNode.kill();
        copySchema("quorate_" + originalNode.number(), "quorate_" + clonedNode.number());
        originalNode.start();
        clonedNode.start();
        RAFT_CLUSTER.awaitHealthy();
        RAFT_CLUSTER.await("the cloned node is a voter", () -> RaftStats.voterCount(leader) == NODE_COUNT);
        assertThat(clonedNode.logOutput()).contains("the journal belongs to node");
        assertThat(KEY_CLIENT.read(clonedNode, "copied")).isEqualTo("1");
    }

    /** The node has lost entries that it acknowledged. The marker file in {@code RaftDataDir} reveals this. */
    @Test
    void aNodeWhoseDatabaseWasRestoredFromABackupIsReadmitted() {
        RAFT_CLUSTER.awaitHealthy();
        ClusterNode leader = RAFT_CLUSTER.leader();
        ClusterNode restoredNode = RAFT_CLUSTER.others(leader).get(0);
        String schema = "quorate_" + restoredNode.number();
        restoredNode.kill();
        server.execute("CREATE DATABASE backup");
        copySchema(schema, "backup");
        restoredNode.start();
        RAFT_CLUSTER.awaitHealthy();
        KEY_CLIENT.write(leader, "after-backup", "1");
        assertThat(KEY_CLIENT.read(restoredNode, "after-backup")).isEqualTo("1");
        restoredNode.request("POST", "/api/v2/raft/snapshot", "", "");
        RAFT_CLUSTER.await(
                "the node has recorded its log index in the marker file", () -> indexInMarkerFile(restoredNode) > 0);

        restoredNode.kill();
        copySchema("backup", schema);
        restoredNode.start();
        RAFT_CLUSTER.awaitHealthy();
        RAFT_CLUSTER.await("the restored node is a voter again", () -> RaftStats.voterCount(leader) == NODE_COUNT);
        assertThat(restoredNode.logOutput()).contains("it was restored from a backup");
        assertThat(KEY_CLIENT.read(restoredNode, "after-backup")).isEqualTo("1");
    }

    private static long indexInMarkerFile(ClusterNode node) {
        try {
            Path marker = node.dataFolder().resolve("raft").resolve("raft-quorate.marker");
            return Long.parseLong(Files.readAllLines(marker).get(1));
        } catch (IOException notCreatedYet) {
            return 0;
        }
    }

    private static void copySchema(String from, String to) {
        List<String> tables = List.of(
                server.queryOne("SELECT GROUP_CONCAT(table_name) FROM information_schema.tables WHERE table_schema = '"
                                + from + "'")
                        .orElseThrow()
                        .split(","));
        for (String table : tables) {
            String source = from + "." + table;
            String target = to + "." + table;
            server.execute(
                    "CREATE TABLE IF NOT EXISTS " + target + " LIKE " + source,
                    "DELETE FROM " + target,
                    "INSERT INTO " + target + " SELECT * FROM " + source);
        }
    }
}
