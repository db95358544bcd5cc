package io.quorate.bench;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.QuorateCluster;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reports the longest pause of the nodes' JVMs, and their elections, phase by phase. */
final class PauseReport {

    private static final Pattern PAUSE = Pattern.compile("Safepoint .* Total: (\\d+) ns");

    private final QuorateCluster nodes;
    private final boolean usesRaft;

    /** How much of each node's output has been reported. */
    private final Map<ClusterNode, Integer> reportedOutput = new HashMap<>();

    /** @param nodes must run {@link #nodeCommand} */
    PauseReport(QuorateCluster nodes, boolean usesRaft) {
        this.nodes = nodes;
        this.usesRaft = usesRaft;
    }

    /** Runs the installation's launcher with further JVM options, and makes the JVM log its pauses. */
    static List<String> nodeCommand(Path installation, String jdk, String flags) {
        // Linux divides the CPU evenly among sessions. In one session, a garbage collection or the simulator would
        // compete with all threads of the other nodes, which separate hosts would not do.
        return List.of(
                "setsid",
                "env",
                "QUORATE_JAVA_HOME=" + jdk,
                "QUORATE_JAVA_OPTS=-Xlog:safepoint " + flags,
                installation.resolve("bin/quorate").toString());
    }

    void endPhase(String phase) {
        long longestNanos = 0;
        for (ClusterNode node : nodes.nodes()) {
            String all = node.logOutput();
            String output = all.substring(Math.min(all.length(), reportedOutput.getOrDefault(node, 0)));
            reportedOutput.put(node, all.length());
            for (Matcher pause = PAUSE.matcher(output); pause.find(); ) {
                longestNanos = Math.max(longestNanos, Long.parseLong(pause.group(1)));
            }
        }
        Report.line(
                "%s: longest pause of a JVM %.0f ms%s",
                phase, longestNanos / 1e6, usesRaft ? "; Raft term " + nodes.term() : "");
    }
}
