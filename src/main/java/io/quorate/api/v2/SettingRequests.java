package io.quorate.api.v2;

import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.statemachine.Notes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What clients send to set one thing. */
public final class SettingRequests {

    private SettingRequests() {}

    /** A promotion rule to register. */
    @Says("A promotion rule; 'must' cannot be registered.")
    public record CandidateRequest(PromotionRule promotionRule) {}

    /** A tag's value. */
    @Says("A tag's value; it may be empty.")
    public record TagRequest(String value) {}

    /** A name for a cluster. */
    @Says("A cluster alias.")
    public record AliasRequest(String alias) {}

    /** A name for a server. */
    @Says("The host name that replicas should use for a source.")
    public record AdvertisedHostRequest(String host) {}

    /** A server to watch. */
    @Says("A server to discover, with its sources and replicas.")
    public record DiscoveryRequest(
            @Says("host:port") String instance,
            @Says("Respond without waiting for the probe.") Optional<Boolean> isAsynchronous) {}

    /** The global switch. */
    @Says("The global switch: no automatic recovery anywhere while it is off.")
    public record RecoverySettings(Boolean isEnabled) {}

    /** Somebody looked at recoveries. */
    @Says("An acknowledgement, after which a recovery no longer blocks the next one.")
    public record AcknowledgementRequest(
            String comment,

            @Says("The caller's name, or this node's, when left out.")
            Optional<String> owner) {}

    /** Somebody looked at several recoveries. */
    @Says("Acknowledges several recoveries. Give exactly one of all, cluster and instance.")
    public record AcknowledgementsRequest(
            String comment,

            @Says("The caller's name, or this node's, when left out.")
            Optional<String> owner,

            @Says("Every recovery.") Optional<Boolean> all,

            @Says("A cluster's name or alias, current or from before its failover.")
            Optional<String> cluster,

            @Says("host:port of a failed server.") Optional<String> instance) {}

    /** A recovery on request. */
    @Says("A failed server to recover now, regardless of filters and earlier recoveries.")
    public record RecoveryRequest(
            @Says("host:port of the failed server.") String instance,
            @Says("The preferred successor.") Optional<String> candidate,
            @Says("Skip all hooks.") Optional<Boolean> skipHooks) {}

    /** What came of a recovery on request. */
    @Says("The result of a requested recovery.")
    public record Recovered(String promoted, String message) {}

    /** How many. */
    @Says("How many were acknowledged.")
    public record Acknowledged(long count) {}

    /** Servers that were changed. */
    @Says("The servers that were changed.")
    public record Affected(List<String> instances) {}

    /** One tag. */
    @Says("One tag of one server.")
    public record TagDocument(String instance, String name, String value) {}

    /** One promotion rule. */
    @Says("A registered promotion rule.")
    public record CandidateDocument(
            String instance,
            PromotionRule promotionRule,
            Instant registeredAt,

            @Says("When the rule expires unless it is registered again.")
            Instant expiresAt) {

        /** @param life how long a rule holds that is not registered again */
        public static CandidateDocument of(InstanceKey key, Notes.Candidate candidate, Duration life) {
            return new CandidateDocument(
                    key.toString(),
                    candidate.rule(),
                    candidate.registeredAt(),
                    candidate.registeredAt().plus(life));
        }
    }

    /** One name. */
    @Says("The host name that replicas use for a source.")
    public record AdvertisedHostDocument(String instance, String host) {}

    /** An alias. */
    @Says("A cluster alias.")
    public record AliasDocument(
            String cluster,
            String alias,

            @Says("Set by an operator rather than detected.")
            boolean isOverride) {}
}
