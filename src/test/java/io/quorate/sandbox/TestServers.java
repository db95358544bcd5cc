package io.quorate.sandbox;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * The sandbox of this test run. What it starts lives until the JVM ends, unless the test closes it. A test that wants a
 * version which this machine cannot run is aborted with the reason.
 */
public final class TestServers {

    private static final Sandbox SANDBOX = Sandbox.open(message -> System.out.println("[sandbox] " + message));
    private static final Map<ServerDistribution, SandboxServer> SHARED = new EnumMap<>(ServerDistribution.class);
    private static final ReusedTopologies REUSED = new ReusedTopologies();

    private TestServers() {}

    /** For servers of one's own; aborts the test unless all these versions are available. */
    public static Sandbox sandbox(ServerDistribution... needed) {
        for (ServerDistribution distribution : needed) {
            SANDBOX.whyUnavailable(distribution).ifPresent(Assumptions::abort);
        }
        return SANDBOX;
    }

    /** Starts to describe a topology of this version; the test closes it. Aborts the test if unavailable. */
    public static TopologyBuilder topology(ServerDistribution distribution) {
        return sandbox(distribution).topology(distribution);
    }

    /** The topology that was described, started or left by an earlier test; it makes no difference but in time. */
    public static ReusedTopologies.Loan lend(TopologyBuilder described) {
        return REUSED.lend(described);
    }

    /**
     * A lone writable server that all tests of this JVM share, for reading and for statements on schemas of one's own;
     * its settings must be left as they were. Aborts the test if unavailable.
     */
    public static SandboxServer shared(ServerDistribution distribution) {
        Sandbox sandbox = sandbox(distribution);
        synchronized (SHARED) {
            return SHARED.computeIfAbsent(distribution, sandbox::start);
        }
    }

    /** The versions on which a failover is tested: the comma-separated property {@code quorate.versions}. */
    public static List<ServerDistribution> failoverVersions() {
        return Stream.of(System.getProperty("quorate.versions", "MYSQL_8_0").split(","))
                .map(name -> ServerDistribution.valueOf(name.strip()))
                .toList();
    }

    /** Whether it refuses {@code STOP SLAVE} and its like, as MySQL does from 8.4 on. */
    public static boolean refusesOldWords(ServerDistribution distribution) {
        return distribution == ServerDistribution.MYSQL_8_4 || distribution == ServerDistribution.MYSQL_9;
    }
}
