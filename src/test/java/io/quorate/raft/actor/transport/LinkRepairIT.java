package io.quorate.raft.actor.transport;

import static io.quorate.raft.actor.transport.FaultyTcpProxy.CONTROL_STREAM;
import static io.quorate.raft.actor.transport.FaultyTcpProxy.MESSAGE_STREAM;
import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.MemberStatus;
import io.quorate.cluster.Certificates;
import io.quorate.raft.actor.RaftNodeSettings;
import io.quorate.raft.actor.RaftNodeSettingsFixtures;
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

/** Tests link repair with real Artery transports. Also detects changes to the Akka internals that it relies on. */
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
        TransportEndpoint a = start(true);
        TransportEndpoint b = start(true);
        awaitExchange(a, b);
        a.cluster().join(a.cluster().selfAddress());
        b.cluster().join(a.cluster().selfAddress());
        await("both nodes are Akka Cluster members")
                .until(() -> a.cluster().state().members().size() == 2);

        a.quarantine(b, false);
        awaitExchange(a, b);
        a.quarantine(b, false);
        b.quarantine(a, false);
        awaitExchange(a, b);
        b.quarantine(a, true);
        awaitExchange(a, b);

        await("Akka Cluster converges")
                .until(() -> b.cluster().selfMember().status().equals(MemberStatus.up())
                        && a.cluster().state().getUnreachable().isEmpty()
                        && b.cluster().state().getUnreachable().isEmpty());
    }

    @Test
    void aNodeQuarantinedByAnOlderReleaseReconnectsWithANewUid() throws IOException {
        TransportEndpoint node = start(true);
        TransportEndpoint olderReleaseNode = start(false);
        TransportEndpoint thirdNode = start(true);
        awaitExchange(node, olderReleaseNode);
        awaitExchange(node, thirdNode);

        olderReleaseNode.quarantine(node, false);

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
        TransportEndpoint a = start(true, settings -> RaftNodeSettingsFixtures.withTls(settings, tls));
        TransportEndpoint b = start(false, settings -> RaftNodeSettingsFixtures.withTls(settings, tls));
        awaitExchange(a, b);

        b.faultyTcpProxy.blackHole(stream -> true);
        long failedAt = System.nanoTime();

        awaitExchange(a, b);
        await("a round trip is recorded")
                .until(() -> a.transport.lastReplyAtNanos(b.address()).orElse(failedAt) - failedAt > 0);
    }

    @Test
    void pingsThatAreNeverDeliveredDoNotCountAsRoundTrips() throws IOException {
        TransportEndpoint unreachablePeer = start(true);
        unreachablePeer.faultyTcpProxy.blackHoleNewConnections();
        TransportEndpoint sender = start(true);

        await("the sender reconnects").until(() -> {
            sender.send(unreachablePeer, 0);
            return unreachablePeer.faultyTcpProxy.connectionCount(MESSAGE_STREAM) >= 2;
        });
        assertThat(sender.transport.lastReplyAtNanos(unreachablePeer.address())).isEmpty();
    }

    @Test
    @Tag("long")
    void theControlAndMessageConnectionsAreReplacedIndependently() throws IOException {
        TransportEndpoint a = start(true);
        TransportEndpoint b = start(true);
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
        TransportEndpoint a = start(true);
        TransportEndpoint slowPeer = start(true);
        TransportEndpoint deadPeer = start(true);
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
