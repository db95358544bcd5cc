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
    private URI current;
    private boolean isAtLeader;

    /**
     * The last Raft status. It supplies the addresses of the other members, which are tried if the given addresses
     * fail.
     */
    private JsonNode raft = MissingNode.getInstance();

    SnapshotSource(ClientSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.current = settings.endpoints().get(0);
    }

    /** @throws QuorateException the first failure, if no node answers */
    Snapshot read() {
        List<QuorateException> failures = new ArrayList<>();
        for (URI endpoint : candidates()) {
            try {
                Snapshot snapshot = readFrom(endpoint);
                // Accept an address that a member advertised only if it has the same Raft cluster ID. If the client
                // connects through a tunnel, that address can belong to another installation.
                if (settings.endpoints().contains(endpoint)
                        || snapshot.raft().path("group").equals(raft.path("group"))) {
                    current = endpoint;
                    isAtLeader = snapshot.isFromLeader();
                    raft = snapshot.raft();
                    return snapshot;
                }
            } catch (QuorateException e) {
                failures.add(e);
            }
        }
        isAtLeader = false;
        throw failures.get(0);
    }

    private Set<URI> candidates() {
        Set<URI> candidates = new LinkedHashSet<>();
        candidates.add(isAtLeader || settings.endpoints().size() == 1 ? current : leaderOrCurrent());
        candidates.addAll(settings.endpoints());
        raft.path("members")
                .forEach(member -> advertised(member.path("httpUri").asText("")).ifPresent(candidates::add));
        return candidates;
    }

    private URI leaderOrCurrent() {
        try {
            return QuorateClient.await(client(settings.endpoints()).endpoint());
        } catch (QuorateException.NoLeader e) {
            return current;
        }
    }

    /**
     * Parses the address that a member advertises. Returns empty if its scheme differs from that of the current
     * address, so that credentials meant for HTTPS are never sent unencrypted.
     */
    private Optional<URI> advertised(String address) {
        try {
            return Optional.of(URI.create(address))
                    .filter(uri -> current.getScheme().equals(uri.getScheme()) && uri.getHost() != null)
                    .map(uri -> uri.resolve(current.getRawPath()));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private Snapshot readFrom(URI endpoint) {
        QuorateClient client = client(List.of(endpoint));
        JsonNode fleet = QuorateClient.await(client.call(Call.read("v2/fleet"))).value();
        Instant at = clock.instant();
        return Snapshot.of(
                at,
                Objects.requireNonNullElse(endpoint.getAuthority(), endpoint.toString()),
                fleet,
                optional(client, "v2/readiness"),
                readRaftStatus(client));
    }

    /**
     * Reads the path, and returns Jackson's {@code MissingNode} on failure. The topology is still worth showing without
     * these details.
     */
    private static JsonNode optional(QuorateClient client, String path) {
        try {
            return QuorateClient.await(client.call(Call.read(path))).value();
        } catch (QuorateException e) {
            return MissingNode.getInstance();
        }
    }

    private static JsonNode readRaftStatus(QuorateClient client) {
        try {
            return QuorateClient.await(client.call(Call.read("v2/raft"))).value();
        } catch (QuorateException.Refused | QuorateException.Unexpected withoutRaft) {
            return optional(client, "v2/nodes");
        }
    }

    /** Creates a client that does not retry, because the next poll repeats the request anyway. */
    private QuorateClient client(List<URI> endpoints) {
        return QuorateClient.forOneQuestion(new ClientSettings(
                endpoints,
                settings.credentials(),
                settings.tls(),
                settings.connectTimeout(),
                settings.leaderTimeout(),
                READ_TIMEOUT,
                settings.changeTimeout(),
                Duration.ZERO));
    }
}
