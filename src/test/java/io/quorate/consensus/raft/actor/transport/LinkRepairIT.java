package io.quorate.consensus.raft.actor.transport;

import static io.quorate.consensus.raft.actor.transport.FaultyTcpProxy.CONTROL_STREAM;
import static io.quorate.consensus.raft.actor.transport.FaultyTcpProxy.MESSAGE_STREAM;
import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.MemberStatus;
import io.quorate.Rotation;
import io.quorate.app.cluster.Certificates;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.actor.RaftNodeSettingsFixtures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests link repair (replacing quarantined or stalled connections between nodes) with real Artery transports. Also
 * detects changes to the Akka internals that link repair relies on.
 */
@Tag(Rotation.TAG)
class LinkRepairIT {

    private final List<TransportEndpoint> endpoints = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (TransportEndpoint endpoint : endpoints) {
            endpoint.close();
        }
    }

    @Test
    void quarantinesAreLiftedAndAkkaClusterDoesNotRememberThem() throws IOException {
        TransportEndpoint a = start(/* hasLinkRepair= */ true);
        TransportEndpoint b = start(/* hasLinkRepair= */ true);
        awaitExchange(a, b);
        a.cluster().join(a.cluster().selfAddress());
        b.cluster().join(a.cluster().selfAddress());
        await("both nodes are Akka Cluster members")
                .until(() -> a.cluster().state().members().size() == 2);

        a.quarantine(b, /* harmless= */ false);
        awaitExchange(a, b);
        a.quarantine(b, /* harmless= */ false);
        b.quarantine(a, /* harmless= */ false);
        awaitExchange(a, b);
        b.quarantine(a, /* harmless= */ true);
        awaitExchange(a, b);

        await("Akka Cluster converges")
                .until(() -> b.cluster().selfMember().status().equals(MemberStatus.up())
                        && a.cluster().state().getUnreachable().isEmpty()
                        && b.cluster().state().getUnreachable().isEmpty());
    }

    @Test
    void aNodeQuarantinedByAnOlderReleaseReconnectsWithANewUid() throws IOException {
        TransportEndpoint node = start(/* hasLinkRepair= */ true);
        TransportEndpoint olderReleaseNode = start(/* hasLinkRepair= */ false);
        TransportEndpoint thirdNode = start(/* hasLinkRepair= */ true);
        awaitExchange(node, olderReleaseNode);
        awaitExchange(node, thirdNode);

        olderReleaseNode.quarantine(node, /* harmless= */ false);

        awaitExchange(node, olderReleaseNode);
        awaitExchange(node, thirdNode);
    }

    @Test
    void blackHoledTlsConnectionsAreReplacedInTheDirectionThatFailed(@TempDir Path folder) throws Exception {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ca");
        Certificates.IssuedCertificate issuedCertificate = certificates.issue("ca", "node", "IP:127.0.0.1");
        RaftNodeSettings.Tls tls = new RaftNodeSettings.Tls(
                issuedCertificate.certificate(), issuedCertificate.key(), issuedCertificate.authority());
        TransportEndpoint a =
                start(/* hasLinkRepair= */ true, settings -> RaftNodeSettingsFixtures.withTls(settings, tls));
        TransportEndpoint b =
                start(/* hasLinkRepair= */ false, settings -> RaftNodeSettingsFixtures.withTls(settings, tls));
        awaitExchange(a, b);

        b.faultyTcpProxy.blackHole(stream -> true);
        long failedAt = System.nanoTime();

        awaitExchange(a, b);
        await("a round trip is recorded")
                .until(() -> a.transport.lastReplyAtNanos(b.address()).orElse(failedAt) - failedAt > 0);
    }

    @Test
    void pingsThatAreNeverDeliveredDoNotCountAsRoundTrips() throws IOException {
        TransportEndpoint unreachablePeer = start(/* hasLinkRepair= */ true);
        unreachablePeer.faultyTcpProxy.blackHoleNewConnections();
        TransportEndpoint sender = start(/* hasLinkRepair= */ true);

        await("the sender reconnects").until(() -> {
            sender.send(unreachablePeer, 0);
            return unreachablePeer.faultyTcpProxy.connectionCount(MESSAGE_STREAM) >= 2;
        });
        assertThat(sender.transport.lastReplyAtNanos(unreachablePeer.address())).isEmpty();
    }

    @Test
    @Tag("long")
    void theControlAndMessageConnectionsAreReplacedIndependently() throws IOException {
        TransportEndpoint a = start(/* hasLinkRepair= */ true);
        TransportEndpoint b = start(/* hasLinkRepair= */ true);
        awaitExchange(a, b);
        await("both connections exist").until(() -> b.faultyTcpProxy.connectionCount(CONTROL_STREAM) > 0);

        long controlConnectionsBefore = b.faultyTcpProxy.connectionCount(CONTROL_STREAM);
        b.faultyTcpProxy.blackHole(stream -> stream == CONTROL_STREAM);
        await("a new control connection is opened")
                .until(() -> b.faultyTcpProxy.connectionCount(CONTROL_STREAM) > controlConnectionsBefore);

        b.faultyTcpProxy.blackHole(stream -> stream == MESSAGE_STREAM);
        awaitExchange(a, b);
    }

    @Test
    @Tag("long")
    void aWorkingConnectionIsKeptDuringASlowTransferWhileAnotherPeerIsDead() throws IOException {
        TransportEndpoint a = start(/* hasLinkRepair= */ true);
        TransportEndpoint slowPeer = start(/* hasLinkRepair= */ true);
        TransportEndpoint deadPeer = start(/* hasLinkRepair= */ true);
        awaitExchange(a, slowPeer);
        awaitExchange(a, deadPeer);
        endpoints.remove(deadPeer);
        deadPeer.close();
        await("a round trip is recorded")
                .until(() -> a.transport.lastReplyAtNanos(slowPeer.address()).isPresent());
        long connectionsBefore = slowPeer.faultyTcpProxy.connectionCount(MESSAGE_STREAM);

        slowPeer.faultyTcpProxy.limitBandwidthPerConnection(64 * 1024);
        long largeMessageNumber = a.send(slowPeer, 1024 * 1024);

        await("the large message arrives").until(() -> slowPeer.hasReceived(largeMessageNumber));
        assertThat(slowPeer.faultyTcpProxy.connectionCount(MESSAGE_STREAM)).isEqualTo(connectionsBefore);
    }

    private TransportEndpoint start(boolean hasLinkRepair) throws IOException {
        return start(hasLinkRepair, UnaryOperator.identity());
    }

    private TransportEndpoint start(boolean hasLinkRepair, UnaryOperator<RaftNodeSettings> customizer)
            throws IOException {
        TransportEndpoint endpoint = new TransportEndpoint(hasLinkRepair, customizer);
        endpoints.add(endpoint);
        return endpoint;
    }

    /** Waits until a message that is sent from now on has arrived in each direction. */
    private static void awaitExchange(TransportEndpoint a, TransportEndpoint b) {
        long lastSequenceNumber = a.send(b, 0);
        await(a.address() + " and " + b.address() + " exchange messages").until(() -> {
            a.send(b, 0);
            b.send(a, 0);
            return a.hasReceivedAfter(lastSequenceNumber) && b.hasReceivedAfter(lastSequenceNumber);
        });
    }

    private static ConditionFactory await(String description) {
        return Awaitility.await(description).atMost(Duration.ofSeconds(60));
    }
}
