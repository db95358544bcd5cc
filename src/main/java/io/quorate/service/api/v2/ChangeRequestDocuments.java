package io.quorate.service.api.v2;

import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The request and response bodies of the endpoints that change metadata or a setting, discover a server, or start or
 * acknowledge a recovery.
 */
public final class ChangeRequestDocuments {

    private ChangeRequestDocuments() {}

    @ApiDoc("A promotion rule; 'must' cannot be registered.")
    public record CandidateRequest(PromotionRule promotionRule) {}

    @ApiDoc("A tag's value; it may be empty.")
    public record TagRequest(String value) {}

    @ApiDoc("A cluster alias.")
    public record AliasRequest(String alias) {}

    @ApiDoc("The host name that replicas should use for a source.")
    public record AdvertisedHostRequest(String host) {}

    @ApiDoc("A server to discover. Its sources and replicas are then discovered as well.")
    public record DiscoveryRequest(
            @ApiDoc("host:port") String instance,

            @ApiDoc("Respond without waiting for the probe.")
            Optional<Boolean> isAsynchronous) {}

    @ApiDoc("The global recovery switch. While it is off, no cluster is recovered automatically.")
    public record RecoverySettings(Boolean isEnabled) {}

    @ApiDoc("An acknowledgement, after which a recovery no longer blocks the next one.")
    public record AcknowledgementRequest(
            String comment,

            @ApiDoc("Defaults to the caller's name, or else to this node's name.")
            Optional<String> owner) {}

    @ApiDoc("Acknowledges several recoveries. Set exactly one of 'all', 'cluster' and 'instance'.")
    public record AcknowledgementsRequest(
            String comment,

            @ApiDoc("Defaults to the caller's name, or else to this node's name.")
            Optional<String> owner,

            @ApiDoc("Acknowledge every recovery.") Optional<Boolean> all,

            @ApiDoc("A cluster's name or alias. The name or alias from before its failover also matches.")
            Optional<String> cluster,

            @ApiDoc("host:port of a failed server.") Optional<String> instance) {}

    @ApiDoc("A failed server to recover now, regardless of filters and earlier recoveries.")
    public record RecoveryRequest(
            @ApiDoc("host:port of the failed server.") String instance,
            @ApiDoc("The preferred successor.") Optional<String> candidate,
            @ApiDoc("Skip all hooks.") Optional<Boolean> skipHooks) {}

    @ApiDoc("The result of a requested recovery.")
    public record RecoveryResponse(String promoted, String message) {}

    @ApiDoc("The number of recoveries that were acknowledged.")
    public record AcknowledgedCount(long count) {}

    @ApiDoc("The servers that were changed.")
    public record AffectedServers(List<String> instances) {}

    @ApiDoc("One tag of one server.")
    public record TagDocument(String instance, String name, String value) {}

    @ApiDoc("A registered promotion rule.")
    public record CandidateDocument(
            String instance,
            PromotionRule promotionRule,
            Instant registeredAt,

            @ApiDoc("When the rule expires unless it is registered again.")
            Instant expiresAt) {

        /** @param lifetime how long a rule is valid unless it is registered again */
        public static CandidateDocument of(InstanceKey key, ServerMetadata.Candidate candidate, Duration lifetime) {
            return new CandidateDocument(
                    key.toString(),
                    candidate.rule(),
                    candidate.registeredAt(),
                    candidate.registeredAt().plus(lifetime));
        }
    }

    @ApiDoc("The host name that replicas use for a source.")
    public record AdvertisedHostDocument(String instance, String host) {}

    @ApiDoc("A cluster alias.")
    public record AliasDocument(
            String cluster,
            String alias,

            @ApiDoc("Set by an operator rather than detected.")
            boolean isOverride) {}
}
