package io.quorate.bench;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.Network;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.PlainHttp;
import io.quorate.app.cluster.QuorateCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Measures how long three nodes with default timeouts have no leader. After SIGKILL of the leader, the time runs until
 * another node answers {@code leader-check} with 200. After a planned transfer, it runs until the new leader
 * acknowledges a write.
 *
 * <p>Arguments: number of runs of each scenario (default 20), and the folders of other builds to measure.
 */
public final class LeaderChangeBench {

    private static final String LEADER_CHECK_PATH = "/api/leader-check";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

    private LeaderChangeBench() {}

    public static void main(String[] args) throws IOException {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 20;
        for (Path installation : Installations.prepare(Stream.of(args).skip(1).toList())) {
            measure(installation, runs);
        }
    }

    private static void measure(Path installation, int runs) throws IOException {
        Report.begin("Leader change, 3 nodes on loopback, default timeouts, " + installation);
        try (Network network = new LoopbackNetwork(3);
                QuorateCluster raftCluster = QuorateCluster.of(network, NodeOptions.fromInstallation(installation))
                        .start()) {
            List<Double> transferMillis = new ArrayList<>();
            for (int i = 0; i <= runs; i++) {
                double millis = timeLeadershipTransfer(raftCluster);
                Report.line("transfer %2d  %6.0f ms%s", i, millis, i == 0 ? "  (not counted)" : "");
                if (i > 0) {
                    transferMillis.add(millis);
                }
            }
            List<Double> electionMillis = new ArrayList<>();
            List<Double> firstWriteMillis = new ArrayList<>();
            for (int i = 1; i <= runs; i++) {
                double[] millis = timeLeaderKill(raftCluster);
                Report.line("kill %2d  new leader %6.0f ms  first write %6.0f ms", i, millis[0], millis[1]);
                electionMillis.add(millis[0]);
                firstWriteMillis.add(millis[1]);
            }
            Report.line("planned transfer -> the new leader acknowledged a write: %s ms", summary(transferMillis));
            Report.line("leader killed -> another node answers leader-check with 200: %s ms", summary(electionMillis));
            Report.line("leader killed -> the new leader acknowledged a write: %s ms", summary(firstWriteMillis));
        }
        Report.line("load average after: %s", Machine.loadAverage());
    }

    private static String summary(List<Double> values) {
        return new Series(values.stream().mapToDouble(Double::doubleValue).toArray()).summary("%.0f");
    }

    /** A node and a connection to it that is opened before timing starts. */
    private static final class Candidate {
        private final ClusterNode node;
        private final PlainHttp http;

        Candidate(ClusterNode node) throws IOException {
            this.node = node;
            this.http = node.connect();
            http.get(LEADER_CHECK_PATH);
        }

        boolean isLeader() throws IOException {
            return http.get(LEADER_CHECK_PATH).isOk();
        }

        void write() throws IOException {
            PlainHttp.Response response = http.send("POST", "/hraftd/key", "", "{\"takeover\":\"x\"}");
            if (!response.isOk()) {
                throw new IOException("the write to the new leader failed with the response " + response);
            }
        }
    }

    private static double timeLeadershipTransfer(QuorateCluster raftCluster) throws IOException {
        raftCluster.awaitHealthy();
        ClusterNode oldLeader = raftCluster.leader();
        Candidate target = new Candidate(raftCluster.others(oldLeader).get(0));
        long startNanos = System.nanoTime();
        Thread transferThread =
                new Thread(() -> oldLeader.get("/api/raft-yield/" + target.node.raftAddress()), "transfer");
        transferThread.start();
        awaitLeaderAmong(List.of(target)).write();
        double millis = (System.nanoTime() - startNanos) / 1e6;
        target.http.close();
        join(transferThread);
        return millis;
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static double[] timeLeaderKill(QuorateCluster raftCluster) throws IOException {
        raftCluster.awaitHealthy();
        ClusterNode oldLeader = raftCluster.leader();
        List<Candidate> candidates = new ArrayList<>();
        for (ClusterNode follower : raftCluster.others(oldLeader)) {
            candidates.add(new Candidate(follower));
        }
        long startNanos = System.nanoTime();
        oldLeader.process().destroyForcibly();
        Candidate successor = awaitLeaderAmong(candidates);
        double millisToLeader = (System.nanoTime() - startNanos) / 1e6;
        successor.write();
        double millisToFirstWrite = (System.nanoTime() - startNanos) / 1e6;
        candidates.forEach(candidate -> candidate.http.close());
        oldLeader.awaitExit();
        oldLeader.start();
        return new double[] {millisToLeader, millisToFirstWrite};
    }

    private static Candidate awaitLeaderAmong(List<Candidate> candidates) throws IOException {
        long deadline = System.nanoTime() + Waiting.TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            for (Candidate candidate : candidates) {
                if (candidate.isLeader()) {
                    return candidate;
                }
            }
            Waiting.pause(POLL_INTERVAL);
        }
        throw new IOException("no node became the leader");
    }
}
