package io.quorate.service;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RegistrationChange.PutHostAttribute;
import io.quorate.consensus.statemachine.Registrations.HostAttribute;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.service.api.v2.ProblemCode;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/** Promotion rules, advertised host names and host attributes. */
public record InstanceMetadata(FleetLookup fleet, Changes changes) {

    public CompletionStage<ServerMetadata.Candidate> registerRule(
            Requester requester, InstanceKey key, PromotionRule rule) {
        if (rule == PromotionRule.MUST) {
            throw unsupportedRule("must");
        }
        Instant now = fleet.now();
        return changes.propose(requester, new MetadataChange.RegisterCandidate(key, rule, now))
                .thenApply(state -> new ServerMetadata.Candidate(rule, now));
    }

    public static Rejected unsupportedRule(String rule) {
        return new Rejected(
                        ProblemCode.INVALID_BODY,
                        "Invalid promotion rule: '" + rule
                                + "' is not supported; expected prefer, neutral, prefer_not or must_not")
                .because(
                        rule.equals("must")
                                ? Cause.UNSUPPORTED_PROMOTION_RULE.of(rule)
                                : Cause.INVALID_PROMOTION_RULE.of(rule));
    }

    public CompletionStage<ReplicatedState> withdrawRule(Requester requester, InstanceKey key) {
        return changes.propose(requester, new MetadataChange.WithdrawCandidate(key));
    }

    /** Sets the host name that replicas use for this source. An empty name removes it. */
    public CompletionStage<ReplicatedState> setAdvertisedHost(Requester requester, InstanceKey key, String host) {
        return changes.propose(requester, new MetadataChange.SetHostnameOverride(key, host.strip()));
    }

    public CompletionStage<HostAttribute> putAttribute(Requester requester, String host, String name, String value) {
        HostAttribute attribute = new HostAttribute(value.strip(), fleet.now());
        Change change = new PutHostAttribute(host.strip(), name.strip(), attribute.value(), attribute.submittedAt());
        return changes.propose(requester, change).thenApply(state -> attribute);
    }
}
