package io.quorate.cli.top;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorate.client.Call;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Reads snapshots from the leader if the leader is among the given addresses. Otherwise any node that answers will do,
 * because an operator needs {@code top} most when there is no leader. Used by one thread at a time.
 */
final class SnapshotSource {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final ClientSettings settings;
    private final InstantSource clock;
    private URI currentEndpoint;
    private boolean isUsingLeader;

    /**
     * The last Raft status. It supplies the addresses of the other members, which are tried if the given addresses
     * fail. Tokens are not sent to those addresses.
     */
    private JsonNode lastRaftStatus = MissingNode.getInstance();

    SnapshotSource(ClientSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.currentEndpoint = settings.endpoints().get(0);
    }

    /** @throws QuorateException the first failure, if no node answers */
    Snapshot read() {
        List<QuorateException> failures = new ArrayList<>();
        for (URI endpoint : candidateEndpoints()) {
            try {
                Snapshot snapshot = readFrom(endpoint);
                // An address that a member advertised can belong to another installation if the client connects
                // through a tunnel. Accept it only if its Raft cluster ID (the JSON field "group") is unchanged.
                if (settings.endpoints().contains(endpoint)
                        || snapshot.raft().path("group").equals(lastRaftStatus.path("group"))) {
                    currentEndpoint = endpoint;
                    isUsingLeader = snapshot.isFromLeader();
                    lastRaftStatus = snapshot.raft();
                    return snapshot;
                }
            } catch (QuorateException e) {
                failures.add(e);
            }
        }
        isUsingLeader = false;
        throw failures.get(0);
    }

    private Set<URI> candidateEndpoints() {
        Set<URI> candidateEndpoints = new LinkedHashSet<>();
        candidateEndpoints.add(
                isUsingLeader || settings.endpoints().size() == 1 ? currentEndpoint : leaderOrCurrentEndpoint());
        candidateEndpoints.addAll(settings.endpoints());
        lastRaftStatus
                .path("members")
                .forEach(member -> parseAdvertisedAddress(member.path("httpUri").asText(""))
                        .ifPresent(candidateEndpoints::add));
        return candidateEndpoints;
    }

    private URI leaderOrCurrentEndpoint() {
        try {
            return QuorateClient.await(newClient(settings).endpoint());
        } catch (QuorateException.NoLeader e) {
            return currentEndpoint;
        }
    }

    /**
     * Parses the address that a member advertises. Returns empty if its scheme differs from that of the current
     * address, so that credentials meant for HTTPS are never sent unencrypted.
     */
    private Optional<URI> parseAdvertisedAddress(String address) {
        try {
            return Optional.of(URI.create(address))
                    .filter(uri -> currentEndpoint.getScheme().equals(uri.getScheme()) && uri.getHost() != null)
                    .map(uri -> uri.resolve(currentEndpoint.getRawPath()));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private Snapshot readFrom(URI endpoint) {
        QuorateClient client = newClient(settings.forNode(endpoint));
        JsonNode fleet = QuorateClient.await(client.call(Call.read("v2/fleet"))).value();
        Instant receivedAt = clock.instant();
        return Snapshot.of(
                receivedAt,
                Objects.requireNonNullElse(endpoint.getAuthority(), endpoint.toString()),
                fleet,
                readOrMissing(client, "v2/readiness"),
                readRaftStatus(client));
    }

    /**
     * Reads the path, and returns Jackson's {@code MissingNode} on failure. The topology is still worth showing without
     * these details.
     */
    private static JsonNode readOrMissing(QuorateClient client, String path) {
        try {
            return QuorateClient.await(client.call(Call.read(path))).value();
        } catch (QuorateException e) {
            return MissingNode.getInstance();
        }
    }

    private static JsonNode readRaftStatus(QuorateClient client) {
        try {
            return QuorateClient.await(client.call(Call.read("v2/raft"))).value();
        } catch (QuorateException.Refused | QuorateException.Unexpected raftNotEnabled) {
            return readOrMissing(client, "v2/nodes");
        }
    }

    /** Creates a client that does not retry, because the next poll repeats the request anyway. */
    private static QuorateClient newClient(ClientSettings settings) {
        return QuorateClient.forOneQuestion(
                settings.withReadTimeout(READ_TIMEOUT).withPatience(Duration.ZERO));
    }
}
