package io.quorate.app.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.soak.Application.Acknowledgement;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxHost;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * The MySQL servers for the soak test of Quorate node failures: a primary and two replicas with lossless semi-sync,
 * and an {@link Application} that tries to write to all of them.
 */
public final class NodeSoakServers implements AutoCloseable {

    public static final ServerDistribution DISTRIBUTION = ServerDistribution.MARIADB_11_4;

    private static final Duration WRITE_INTERVAL = Duration.ofMillis(150);

    private final List<SandboxServer> servers;
    private final Application application;
    private final long startedAt = System.nanoTime();
    private SandboxServer primary;
    private long primarySince = startedAt;

    /** @param address the address of this machine on which the servers listen */
    public NodeSoakServers(Sandbox sandbox, String address) {
        ServerSpec spec = ServerSpec.of(DISTRIBUTION)
                .with("read-only=ON", "skip-name-resolve", "bind-address=" + address, "report-host=" + address)
                .with(LosslessSemiSync.options(DISTRIBUTION));
        servers = IntStream.range(0, 3)
                .mapToObj(number -> sandbox.start(spec, new SandboxHost(address, List.of())))
                .toList();
        primary = servers.get(0);
        primary.execute("SET GLOBAL read_only = OFF");
        Application.prepare(primary);
        for (SandboxServer replica : replicas()) {
            replica.replication().replicateFrom(primary, ChannelSpec.standard());
            SandboxTopology.awaitCaughtUp(replica, primary, SoakEnvironment.TIMEOUT);
        }
        LosslessSemiSync.setSourceEnabled(primary, true);
        application = Application.start(servers, WRITE_INTERVAL);
    }

    public List<SandboxServer> all() {
        return servers;
    }

    public SandboxServer primary() {
        return primary;
    }

    public List<SandboxServer> replicas() {
        return servers.stream().filter(server -> !server.equals(primary)).toList();
    }

    /** Whether the primary acknowledged a row after this {@link System#nanoTime}. */
    public boolean hasPrimaryAcknowledgedSince(long sinceNanos) {
        return application.hasWriteAcknowledgedBy(primary, sinceNanos);
    }

    /** Fails if another server has acknowledged a row since the current primary was promoted. */
    public void assertOnePrimary() {
        assertThat(application.acknowledgedSince(primarySince))
                .filteredOn(row -> !row.server().equals(primary))
                .as("rows that a server other than the primary %s acknowledged", primary)
                .isEmpty();
    }

    /** If a replica has acknowledged a row, records that replica as the new primary and returns true. */
    public boolean detectNewPrimary() {
        Optional<Acknowledgement> firstRow = application.acknowledgedSince(primarySince).stream()
                .filter(row -> !row.server().equals(primary))
                .findFirst();
        firstRow.ifPresent(row -> {
            primary = row.server();
            primarySince = row.acknowledgedAt() - 1;
        });
        return firstRow.isPresent();
    }

    public boolean areRunningReplicasAttachedToPrimary() {
        return replicas().stream()
                .filter(SandboxServer::isRunning)
                .map(SandboxServer::replication)
                .allMatch(replica -> replica.isRunning() && replica.source().equals(Optional.of(primary.key())));
    }

    public void assertNoRowLost() {
        assertThat(Application.rowsMissingOn(application.acknowledgedSince(startedAt), primary))
                .as("acknowledged rows that the primary %s lacks", primary)
                .isEmpty();
        assertThat(LosslessSemiSync.isSourceEnabled(primary))
                .as("semi-sync on %s", primary)
                .isTrue();
    }

    /** Makes a former primary a replica. Retries, because fencing disconnects the server's clients when it returns. */
    public void rebuild(SandboxServer server) {
        Awaitility.await("the rebuild of " + server)
                .atMost(SoakEnvironment.TIMEOUT.multipliedBy(2))
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(SandboxException.class)
                .untilAsserted(() -> LogicalBackup.of(primary, new GtidHistories())
                        .rebuildAsReplica(server, primary, ChannelSpec.standard()));
    }

    @Override
    public void close() {
        application.close();
        servers.forEach(SandboxServer::close);
    }
}
