package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.RaftSettings;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The settings of one Raft node.
 *
 * @param node the node's ID, which stays the same across restarts and changes of storage or address
 * @param bindHost the interface to listen on
 * @param bindPort the port to listen on
 * @param advertisedHost the name or address of this node, spelled exactly as the other nodes use it
 * @param advertisedPort the port that the other nodes connect to
 * @param dataCenter published as a label; empty if not configured
 * @param httpUri the URI to which other nodes forward HTTP requests for this node
 * @param nodes all nodes including this one, the same on every node; empty for a standalone node, and for a node
 *     that waits to be added to an existing Raft cluster
 * @param waitToJoin whether a node with an empty log waits to be added instead of bootstrapping a Raft cluster
 * @param raft the protocol's timeouts and limits
 * @param proposalTimeout how long a proposal may wait before its outcome is reported as unknown
 * @param logName distinguishes this log from others in the same journal
 * @param journalPlugin the configuration path of the Akka Persistence journal
 * @param snapshotPlugin the configuration path of the snapshot store
 * @param dataFolder the directory of the marker file, which is used to detect that the journal was restored from a
 *     backup; empty if the journal is not stored in this node's files
 * @param snapshotBytesPerSecond the rate limit for all outgoing snapshots together
 * @param tls the certificates for connections between nodes; if empty, connections are unencrypted
 * @param version Quorate's version, published as a label; empty if unknown
 * @param hostname the machine's host name, published as a label; empty if unknown
 * @param formsAkkaCluster whether to form an Akka cluster once Raft has a leader, and to advertise
 *     {@link #PEER_PROTOCOL}
 * @param capabilities further labels, in which the state machine advertises what it supports
 */
public record RaftNodeSettings(
        NodeId node,
        String bindHost,
        int bindPort,
        String advertisedHost,
        int advertisedPort,
        Optional<String> dataCenter,
        Optional<String> httpUri,
        List<Peer> nodes,
        boolean waitToJoin,
        RaftSettings raft,
        Duration proposalTimeout,
        String logName,
        String journalPlugin,
        String snapshotPlugin,
        Optional<Path> dataFolder,
        long snapshotBytesPerSecond,
        Optional<Tls> tls,
        Optional<String> version,
        Optional<String> hostname,
        boolean formsAkkaCluster,
        Map<String, String> capabilities) {

    /**
     * Mutual TLS 1.3 between nodes. The files are read again when they change.
     *
     * @param certificate a PEM file with this node's certificate and any intermediate certificates
     * @param privateKey a PEM file
     * @param caCertificates a PEM file with the CA certificates that may sign a peer's certificate
     */
    public record Tls(Path certificate, Path privateKey, Path caCertificates) {}

    /** This and the following constants are the names of member labels. */
    public static final String ADDRESS = "address";

    public static final String HTTP_URI = "httpUri";
    public static final String DATA_CENTER = "dataCenter";
    public static final String VERSION = "version";
    public static final String HOSTNAME = "hostname";

    /**
     * The label that a node advertises if it answers requests outside the Raft protocol, such as requests to vote on
     * whether a MySQL server has failed.
     */
    public static final String PEER_PROTOCOL = "peerProtocol";

    public RaftNodeSettings {
        nodes = nodes.stream().sorted().toList();
        if (nodes.stream().map(Peer::id).distinct().count() != nodes.size()) {
            throw new IllegalArgumentException("the list of nodes contains a duplicate: " + nodes);
        }
    }

    /** The {@code host:port} at which other nodes reach this node. */
    public String address() {
        return advertisedHost + ":" + advertisedPort;
    }

    /** Whether this is the only node, so that it may bootstrap without waiting for others. */
    public boolean isStandalone() {
        return !waitToJoin && nodes.stream().allMatch(peer -> peer.id().equals(node));
    }

    /** The member labels that this node advertises. */
    public SortedMap<String, String> labels() {
        SortedMap<String, String> labels = new TreeMap<>(capabilities);
        labels.put(ADDRESS, address());
        httpUri.ifPresent(uri -> labels.put(HTTP_URI, uri));
        dataCenter.ifPresent(center -> labels.put(DATA_CENTER, center));
        version.ifPresent(text -> labels.put(VERSION, text));
        hostname.ifPresent(text -> labels.put(HOSTNAME, text));
        if (formsAkkaCluster) {
            labels.put(PEER_PROTOCOL, "1");
        }
        return labels;
    }

    public RaftNodeSettings withRaft(RaftSettings raftSettings) {
        return copyWith(builder -> builder.raft = raftSettings);
    }

    public RaftNodeSettings withVersion(String text) {
        return copyWith(builder -> builder.version = Optional.of(text));
    }

    public RaftNodeSettings withHostname(String text) {
        return copyWith(builder -> builder.hostname = Optional.of(text));
    }

    public RaftNodeSettings withCapabilities(Map<String, String> labels) {
        return copyWith(builder -> builder.capabilities = Map.copyOf(labels));
    }

    private RaftNodeSettings copyWith(Consumer<Builder> change) {
        Builder builder = new Builder(this);
        change.accept(builder);
        return builder.build();
    }

    /**
     * A mutable copy of the settings that have a {@code with} method. The rest are read from {@code original}.
     */
    private static final class Builder {
        private final RaftNodeSettings original;

        private RaftSettings raft;
        private Optional<String> version;
        private Optional<String> hostname;
        private Map<String, String> capabilities;

        Builder(RaftNodeSettings original) {
            this.original = original;

            this.raft = original.raft;
            this.version = original.version;
            this.hostname = original.hostname;
            this.capabilities = original.capabilities;
        }

        RaftNodeSettings build() {
            return new RaftNodeSettings(
                    original.node,
                    original.bindHost,
                    original.bindPort,
                    original.advertisedHost,
                    original.advertisedPort,
                    original.dataCenter,
                    original.httpUri,
                    original.nodes,
                    original.waitToJoin,
                    raft,
                    original.proposalTimeout,
                    original.logName,
                    original.journalPlugin,
                    original.snapshotPlugin,
                    original.dataFolder,
                    original.snapshotBytesPerSecond,
                    original.tls,
                    version,
                    hostname,
                    original.formsAkkaCluster,
                    capabilities);
        }
    }
}
