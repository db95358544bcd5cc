package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.app.Main;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the exit status of a node that runs without {@code -XX:+ExitOnOutOfMemoryError}. */
@Tag(Rotation.TAG)
class FatalErrorIT {

    /** A node that reads a thread name from standard input, then simulates an uncaught error in that thread. */
    static final class FailingNode {
        private FailingNode() {}

        public static void main(String[] arguments) throws IOException {
            new Thread(() -> Main.main(arguments)).start();
            String threadNamePrefix = new String(System.in.readAllBytes(), StandardCharsets.UTF_8);
            Thread targetThread = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith(threadNamePrefix))
                    .findFirst()
                    .orElseThrow();
            targetThread
                    .getUncaughtExceptionHandler()
                    .uncaughtException(targetThread, new OutOfMemoryError("injected"));
        }
    }

    @Test
    void exitStatusIsNonZeroAfterAFatalErrorAndZeroAfterSigterm() throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(":"))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(":"));
        NodeOptions options = new NodeOptions(
                List.of(
                        NodeOptions.javaCommand().get(0),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        FailingNode.class.getName()),
                Map.of("RaftEnabled", "false"));
        try (Network network = new LoopbackNetwork(1);
                QuorateCluster nodes = QuorateCluster.of(network, options)) {
            ClusterNode node = nodes.node(0);
            for (String thread : List.of("quorate-akka.actor.default-dispatcher", "main")) {
                node.start();
                nodes.leader();
                try (OutputStream stdin = node.process().getOutputStream()) {
                    stdin.write(thread.getBytes(StandardCharsets.UTF_8));
                }
                assertThat(node.awaitExit()).as("after an error in %s", thread).isNotZero();
            }

            node.start();
            nodes.leader();
            // Process.destroy() would also close standard input.
            node.process().toHandle().destroy();
            assertThat(node.awaitExit()).isZero();
        }
    }
}
