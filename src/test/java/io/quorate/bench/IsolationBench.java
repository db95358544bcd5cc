package io.quorate.bench;

import io.quorate.app.process.TemporaryFolder;
import io.quorate.cluster.NodeOptions;
import io.quorate.demo.DataCenters;
import io.quorate.sandbox.DataCenterNetwork;
import io.quorate.sandbox.ReplicationLink;
import io.quorate.sandbox.Sandbox;
import io.quorate.sandbox.SandboxException;
import io.quorate.sandbox.SandboxHost;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/**
 * Repeatedly isolates the primary's data center and checks whether the old and the new primary accept writes at the
 * same time. Needs root, Python 3 and a TUN device.
 *
 * <p>Arguments: rounds (default 20), {@code on} or {@code off} for {@code FenceIsolatedPrimary} (default on).
 */
public final class IsolationBench {
    private static final Duration ROUND_TRIP = Duration.ofMillis(80);

    private IsolationBench() {}

    public static void main(String[] arguments) throws Exception {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 20;
        boolean isFencingOn = arguments.length < 2 || !arguments[1].equals("off");
        int overlaps;
        try (Sandbox sandbox = Sandbox.open(message -> {});
                DataCenters centers = new DataCenters(NodeOptions.javaCommand())) {
            addNetworkDelay(centers.network());
            try {
                centers.start(
                        sandbox,
                        ServerDistribution.MYSQL_8_0,
                        TemporaryFolder.create("quorate-isolation", centers::close)
                                .path(),
                        Map.of("FenceIsolatedPrimary", isFencingOn));
                printRoundTrip(centers);
                overlaps = runRounds(centers, rounds);
            } catch (RuntimeException e) {
                throw new IllegalStateException(centers.logs(), e);
            }
        }
        System.out.printf(
                "%d isolations, fencing %s: both sides acknowledged writes in %d of them%n",
                rounds, isFencingOn ? "on" : "off", overlaps);
        System.exit(overlaps == 0 ? 0 : 1);
    }

    private static int runRounds(DataCenters centers, int rounds) throws InterruptedException {
        int overlaps = 0;
        int primary = 0;
        System.out.println("round  isolated node  last old write (ms)  first new write (ms)  gap (ms)  load");
        for (int round = 1; round <= rounds; round++) {
            boolean isLeader = centers.get(primary, "leader-check").isPresent();
            DataCenters.Isolation isolation = centers.isolate(primary);
            System.out.printf(
                    "%5d  %13s  %19d  %20d  %8d  %4.1f%n",
                    round,
                    isLeader ? "leader" : "follower",
                    isolation.lastOldWrite().toMillis(),
                    isolation.firstNewWrite().toMillis(),
                    isolation.gap().toMillis(),
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
            overlaps += isolation.gap().isNegative() ? 1 : 0;
            if (round < rounds) {
                restore(centers, primary, isolation.successor());
            }
            primary = isolation.successor();
        }
        return overlaps;
    }

    /** Drops the old primary's errant GTIDs. The errant rows can stay, because no later insert conflicts with them. */
    private static void restore(DataCenters centers, int oldPrimaryIndex, int primary) throws InterruptedException {
        centers.healAfterFailover(oldPrimaryIndex);
        SandboxServer source = centers.servers().get(primary);
        SandboxServer oldPrimary = centers.servers().get(oldPrimaryIndex);
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(oldPrimary::isSeenReadOnly);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreException(SandboxException.class)
                .untilAsserted(() -> {
                    // Retried, because the leader fences the old primary at about this time and disconnects its clients.
                    oldPrimary.execute(
                            "RESET MASTER",
                            "SET GLOBAL gtid_purged = '" + source.replication().position() + "'");
                    oldPrimary.replication().follow(source, ReplicationLink.standard());
                });
        centers.awaitHealthy(primary);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> centers.get(primary, "ack-all-recoveries?comment=benchmark")
                        .isPresent());
    }

    private static void addNetworkDelay(DataCenterNetwork network) {
        network.onRouter("ip tuntap add slow mode tun; ip link set slow up; ip route add default dev slow table 100;"
                + " for d in dc0 dc1 dc2; do ip rule add pref 100 iif $d table 100; done");
        network.startOnRouter(List.of(
                "python3",
                Path.of(System.getProperty("quorate.home"), "src/test/resources/network/delay.py")
                        .toString(),
                "slow",
                Long.toString(ROUND_TRIP.toMillis() / 2)));
    }

    private static void printRoundTrip(DataCenters centers) throws IOException, InterruptedException {
        List<SandboxHost> hosts = centers.network().hosts();
        new ProcessBuilder(hosts.get(0)
                        .command(List.of(
                                "curl",
                                "-s",
                                "--noproxy",
                                "*",
                                "-o",
                                "/dev/null",
                                "-w",
                                "TCP handshake between data centers: %{time_connect} s\\n",
                                hosts.get(1).address() + ":3000/api/lb-check")))
                .inheritIO()
                .start()
                .waitFor();
    }
}
