package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.Main;
import io.quorate.app.log.SqliteShell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups and database dumps with three node processes. */
@Tag("long")
class RaftBackupIT {

    private static int runCommand(ClusterNode node, String... arguments) {
        return Main.execute(Stream.concat(
                        Stream.of(arguments),
                        Stream.of(
                                "--url",
                                node.httpAddress().getHostString() + ":"
                                        + node.httpAddress().getPort()))
                .toList());
    }

    @Test
    void backsUpAndRestoresThroughAFollowerAndStartsANodeFromADatabaseDump(@TempDir Path folder) throws Exception {
        String backupFile = folder.resolve("state.backup").toString();
        try (QuorateCluster cluster = QuorateCluster.of(new LoopbackNetwork(3), NodeOptions.fromClasspath())
                .start()) {
            KeyClient keyClient = new KeyClient(cluster);
            keyClient.write(cluster.leader(), "k", "old");
            // Makes the backup larger than the HTTP server's default limit for a request body.
            Random random = new Random(1);
            byte[] randomBytes = new byte[360_000];
            for (int i = 0; i < 26; i++) {
                random.nextBytes(randomBytes);
                keyClient.write(cluster.leader(), "big" + i, Base64.getEncoder().encodeToString(randomBytes));
            }
            assertThat(runCommand(cluster.anyFollower(), "backup", backupFile)).isZero();
            String dump = SqliteShell.dumpWhen(
                    cluster.leader().dataFolder().resolve("quorate.db"),
                    state -> state.keyValues().get("k").isPresent());
            keyClient.write(cluster.leader(), "k", "new");

            ClusterNode clonedNode = cluster.anyFollower();
            clonedNode.kill();
            Folders.deleteContents(clonedNode.dataFolder());
            SqliteShell.load(dump, clonedNode.dataFolder().resolve("quorate.db"));
            clonedNode.start();
            cluster.awaitHealthy();
            SqliteShell.dumpWhen(
                    clonedNode.dataFolder().resolve("quorate.db"),
                    state -> state.keyValues().get("k").equals(Optional.of("new")));

            assertThat(runCommand(cluster.anyFollower(), "restore", "--replace", backupFile))
                    .isZero();
            cluster.await(
                    "all nodes have the old value",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> keyClient.read(node, "k").equals("old")));

            cluster.others(clonedNode).forEach(ClusterNode::kill);
            cluster.await("the quorum is lost", () -> !clonedNode.isHealthy());
            byte[] backupBefore = Files.readAllBytes(Path.of(backupFile));
            assertThat(runCommand(clonedNode, "backup", "--overwrite", backupFile))
                    .isOne();
            assertThat(Path.of(backupFile)).hasBinaryContent(backupBefore);
            assertThat(runCommand(clonedNode, "backup", "--overwrite", "--stale", backupFile))
                    .isZero();
        }
    }
}
