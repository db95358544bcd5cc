package io.quorate.demo.sandbox;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * The sandbox of this test run. Its servers run until the JVM ends, unless the test closes them. A test that needs a
 * version which this machine cannot run is aborted with the reason.
 */
public final class TestServers {

    private static final Sandbox SANDBOX = Sandbox.open(message -> System.out.println("[sandbox] " + message));
    private static final Map<ServerDistribution, SandboxServer> SHARED_SERVERS =
            new EnumMap<>(ServerDistribution.class);
    private static final ServerPool POOL = new ServerPool();

    private TestServers() {}

    /** The sandbox in which a test starts its own servers. Aborts the test unless all these versions are available. */
    public static Sandbox sandbox(ServerDistribution... requiredDistributions) {
        for (ServerDistribution distribution : requiredDistributions) {
            SANDBOX.unavailabilityReason(distribution).ifPresent(Assumptions::abort);
        }
        return SANDBOX;
    }

    /**
     * A builder for a topology of this version, which the test must close. Aborts the test if the version is
     * unavailable.
     */
    public static TopologyBuilder topology(ServerDistribution distribution) {
        return sandbox(distribution).topology(distribution);
    }

    /** Returns the described topology. Each server is either new, or was reset after an earlier test. */
    public static ServerPool.Lease lease(TopologyBuilder builder) {
        return POOL.lease(builder);
    }

    /**
     * A standalone writable server that all tests of this JVM share. A test may read from it and use its own schemas,
     * but must leave the settings unchanged. Aborts the test if the version is unavailable.
     */
    public static SandboxServer sharedServer(ServerDistribution distribution) {
        Sandbox sandbox = sandbox(distribution);
        synchronized (SHARED_SERVERS) {
            return SHARED_SERVERS.computeIfAbsent(distribution, sandbox::start);
        }
    }

    /** The versions on which a failover is tested: the comma-separated property {@code quorate.versions}. */
    public static List<ServerDistribution> failoverVersions() {
        return Stream.of(System.getProperty("quorate.versions", "MYSQL_8_0").split(","))
                .map(name -> ServerDistribution.valueOf(name.strip()))
                .toList();
    }

    /**
     * The versions for tests of Quorate's decision logic, which is the same for every server version: the first of
     * {@link #failoverVersions}, or all of them if the property {@code quorate.fullMatrix} is set.
     */
    public static List<ServerDistribution> decisionVersions() {
        return Boolean.getBoolean("quorate.fullMatrix")
                ? failoverVersions()
                : failoverVersions().subList(0, 1);
    }

    /** Whether this version rejects statements such as {@code STOP SLAVE}, as MySQL does from 8.4 on. */
    public static boolean refusesLegacyKeywords(ServerDistribution distribution) {
        return distribution == ServerDistribution.MYSQL_8_4 || distribution == ServerDistribution.MYSQL_9;
    }
}
