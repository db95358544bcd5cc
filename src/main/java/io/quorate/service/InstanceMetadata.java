package io.quorate.service;

import io.quorate.api.v2.ProblemCode;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.operations.plan.Cause;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.NoteChange;
import io.quorate.statemachine.Notes;
import io.quorate.statemachine.RegistrationChange.PutHostAttribute;
import io.quorate.statemachine.Registrations.HostAttribute;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/** Promotion rules, advertised host names and host attributes. */
public record InstanceMetadata(FleetLookup fleet, Changes changes) {

    public CompletionStage<Notes.Candidate> registerRule(Requester by, InstanceKey key, PromotionRule rule) {
        if (rule == PromotionRule.MUST) {
            throw unsupportedRule("must");
        }
        Instant now = fleet.now();
        return changes.propose(by, new NoteChange.RegisterCandidate(key, rule, now))
                .thenApply(state -> new Notes.Candidate(rule, now));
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

    public CompletionStage<ClusterState> withdrawRule(Requester by, InstanceKey key) {
        return changes.propose(by, new NoteChange.WithdrawCandidate(key));
    }

    /** Sets the host name that replicas use for this source. An empty name removes it. */
    public CompletionStage<ClusterState> advertise(Requester by, InstanceKey key, String host) {
        return changes.propose(by, new NoteChange.SetUnresolvedName(key, host.strip()));
    }

    public CompletionStage<HostAttribute> putAttribute(Requester by, String host, String name, String value) {
        HostAttribute attribute = new HostAttribute(value.strip(), fleet.now());
        Change change = new PutHostAttribute(host.strip(), name.strip(), attribute.value(), attribute.submittedAt());
        return changes.propose(by, change).thenApply(state -> attribute);
    }
}
