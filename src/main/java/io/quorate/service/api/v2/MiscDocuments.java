package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.service.api.v2.OperationDocument.ServerReason;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Small documents for candidates, host attributes, access tokens, published keys and topology snapshots. */
public final class MiscDocuments {

    private MiscDocuments() {}

    @ApiDoc("The best candidate among a server's replicas.")
    public record BestCandidate(
            String instance,
            @ApiDoc("Null if no replica qualifies.") Optional<String> candidate,
            @ApiDoc("Reachable replicas, best first.") List<String> ranked,

            @JsonProperty("silent") @ApiDoc("Unreachable replicas.")
            List<ServerReason> unreachableReplicas) {}

    @ApiDoc("How far a replica has executed its source's log.")
    public record ExecutedPosition(String instance, String file, long position) {}

    @ApiDoc("A host attribute.")
    public record HostAttributeDocument(String host, String name, String value, Instant submittedAt) {}

    @ApiDoc("The value of a host attribute.")
    public record HostAttributeRequest(String value) {}

    @ApiDoc("A request for an access token.")
    public record AccessTokenRequest(
            String owner,

            @ApiDoc("If true, the token is reusable and its cookies never expire.")
            Optional<Boolean> isReentrant) {}

    @ApiDoc("A new access token. Open /web/access-token?publicToken=… before 'usableUntil' to get a cookie.")
    public record AccessTokenDocument(
            String publicToken,
            String owner,

            @ApiDoc("The deadline for exchanging the token for a cookie.")
            Instant usableUntil,

            @ApiDoc("When the cookie expires; null for never.")
            Optional<Instant> expiresAt) {}

    @ApiDoc("What was written to the key-value store.")
    public record Published(List<PublishedPair> pairs) {}

    @ApiDoc("A key and its value.")
    public record PublishedPair(String key, String value) {}

    @ApiDoc("A snapshot of all topologies.")
    public record TopologySnapshotDocument(Instant at, int servers) {}

    @ApiDoc("The server recorded for a cluster's domain.")
    public record DomainInstance(String cluster, String domain, String instance) {}
}
