package io.quorate.bench;

import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.process.TemporaryFolder;
import io.quorate.demo.DataCenters;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.DataCenterNetwork;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxHost;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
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
        int splitBrainRounds;
        try (Sandbox sandbox = Sandbox.open(message -> {});
                DataCenters dataCenters = new DataCenters(NodeOptions.javaCommand())) {
            addNetworkDelay(dataCenters.network());
            try {
                dataCenters.start(
                        sandbox,
                        ServerDistribution.MYSQL_8_0,
                        TemporaryFolder.create("quorate-isolation", dataCenters::close)
                                .path(),
                        Map.of("FenceIsolatedPrimary", isFencingOn));
                printRoundTrip(dataCenters);
                splitBrainRounds = runRounds(dataCenters, rounds);
            } catch (RuntimeException e) {
                throw new IllegalStateException(dataCenters.logs(), e);
            }
        }
        System.out.printf(
                "%d isolations, fencing %s: both sides acknowledged writes in %d of them%n",
                rounds, isFencingOn ? "on" : "off", splitBrainRounds);
        System.exit(splitBrainRounds == 0 ? 0 : 1);
    }

    private static int runRounds(DataCenters dataCenters, int rounds) throws InterruptedException {
        int splitBrainRounds = 0;
        int primaryIndex = 0;
        System.out.println(
                "round  isolated node  last write to old primary (ms)  first write to new primary (ms)  gap (ms)  load");
        for (int round = 1; round <= rounds; round++) {
            boolean isLeader = dataCenters.get(primaryIndex, "leader-check").isPresent();
            DataCenters.Isolation isolation = dataCenters.isolate(primaryIndex);
            System.out.printf(
                    "%5d  %13s  %30d  %31d  %8d  %4.1f%n",
                    round,
                    isLeader ? "leader" : "follower",
                    isolation.lastWriteOnOldPrimary().toMillis(),
                    isolation.firstWriteOnNewPrimary().toMillis(),
                    isolation.writeGap().toMillis(),
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
            splitBrainRounds += isolation.writeGap().isNegative() ? 1 : 0;
            if (round < rounds) {
                rejoinOldPrimary(dataCenters, primaryIndex, isolation.successorDataCenter());
            }
            primaryIndex = isolation.successorDataCenter();
        }
        return splitBrainRounds;
    }

    /** Drops the old primary's errant GTIDs. The errant rows can stay, because no later insert conflicts with them. */
    private static void rejoinOldPrimary(DataCenters dataCenters, int oldPrimaryIndex, int primaryIndex)
            throws InterruptedException {
        dataCenters.healAfterFailover(oldPrimaryIndex);
        SandboxServer source = dataCenters.servers().get(primaryIndex);
        SandboxServer oldPrimary = dataCenters.servers().get(oldPrimaryIndex);
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(oldPrimary::reportsReadOnly);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreException(SandboxException.class)
                .untilAsserted(() -> {
                    // Retried, because the leader fences the old primary at about this time and disconnects its
                    // clients.
                    oldPrimary.execute(
                            "RESET MASTER",
                            "SET GLOBAL gtid_purged = '" + source.replication().position() + "'");
                    oldPrimary.replication().replicateFrom(source, ChannelSpec.standard());
                });
        dataCenters.awaitHealthy(primaryIndex);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> dataCenters
                        .get(primaryIndex, "ack-all-recoveries?comment=benchmark")
                        .isPresent());
    }

    private static void addNetworkDelay(DataCenterNetwork network) {
        network.runOnRouter("ip tuntap add slow mode tun; ip link set slow up; ip route add default dev slow table 100;"
                + " for d in dc0 dc1 dc2; do ip rule add pref 100 iif $d table 100; done");
        network.startOnRouter(List.of(
                "python3",
                Path.of(System.getProperty("quorate.home"), "src/test/resources/network/delay.py")
                        .toString(),
                "slow",
                Long.toString(ROUND_TRIP.toMillis() / 2)));
    }

    private static void printRoundTrip(DataCenters dataCenters) throws IOException, InterruptedException {
        List<SandboxHost> hosts = dataCenters.network().hosts();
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
