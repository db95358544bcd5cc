package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.NOT_SET;
import static io.quorate.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.api.v2.ProblemCode;
import io.quorate.api.v2.SettingRequests.AdvertisedHostDocument;
import io.quorate.api.v2.SettingRequests.AdvertisedHostRequest;
import io.quorate.api.v2.SettingRequests.AliasDocument;
import io.quorate.api.v2.SettingRequests.AliasRequest;
import io.quorate.api.v2.SettingRequests.CandidateDocument;
import io.quorate.api.v2.SettingRequests.CandidateRequest;
import io.quorate.http.Rejected;
import io.quorate.http.Settings;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.Texts;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.Aliases;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.NoteChange;
import io.quorate.statemachine.Notes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Promotion rules, names of servers and aliases of clusters that people set. */
final class NamingResource {

    private final Finding finding;
    private final Changes changes;
    private final Duration ruleLife;
    private final String keyPrefix;

    NamingResource(Finding finding, Changes changes, Settings.Registering settings) {
        this.finding = finding;
        this.changes = changes;
        this.ruleLife = settings.candidateExpiry();
        this.keyPrefix = settings.keyPrefix();
    }

    List<Endpoint> endpoints() {
        String candidate = "instances/:instance/candidate";
        String host = "instances/:instance/advertised-host";
        String alias = "clusters/:cluster/alias";
        return List.of(
                Endpoint.get(candidate, "Its registered promotion rule")
                        .answers(CandidateDocument.class)
                        .mayFail(NOT_SET, UNRESOLVABLE_NAME)
                        .asks(this::candidate),
                Endpoint.put(candidate, "Registers a promotion rule, or renews its life")
                        .takes(CandidateRequest.class)
                        .answers(CandidateDocument.class)
                        .mayFail(UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::register),
                Endpoint.delete(candidate, "Withdraws the registered rule: its own query decides again")
                        .answersNothing()
                        .mayFail(UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::withdraw),
                Endpoint.get(host, "The name that others use to replicate from it")
                        .answers(AdvertisedHostDocument.class)
                        .mayFail(NOT_SET, UNRESOLVABLE_NAME)
                        .asks(this::host),
                Endpoint.put(host, "Has others use another name to replicate from it")
                        .takes(AdvertisedHostRequest.class)
                        .answers(AdvertisedHostDocument.class)
                        .mayFail(UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::rename),
                Endpoint.delete(host, "Has others use its own name again")
                        .answersNothing()
                        .mayFail(UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::unname),
                Endpoint.get(alias, "Its alias")
                        .answers(AliasDocument.class)
                        .mayFail(UNKNOWN_CLUSTER)
                        .by(call -> Reply.of(alias(changes.state(), finding.cluster(call)))),
                Endpoint.put(alias, "Sets an alias, which outranks what its servers say")
                        .takes(AliasRequest.class)
                        .answers(AliasDocument.class)
                        .mayFail(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .canBeTried()
                        .conditional()
                        .asks(this::setAlias),
                Endpoint.delete(alias, "Removes the alias that was set")
                        .answersNothing()
                        .mayFail(UNKNOWN_CLUSTER)
                        .canBeTried()
                        .conditional()
                        .asks(this::removeAlias));
    }

    private Optional<CandidateDocument> candidate(ClusterState state, InstanceKey key) {
        return Optional.ofNullable(state.notes().candidates().get(key))
                .map(candidate -> CandidateDocument.of(key, candidate, ruleLife));
    }

    private CompletionStage<Reply> candidate(Call call) {
        return finding.key(call)
                .thenApply(key -> candidate(changes.state(), key)
                        .map(Reply::of)
                        .orElseThrow(() -> new Rejected(NOT_SET, "no rule is registered for " + key)));
    }

    private CompletionStage<Reply> register(Call call) {
        PromotionRule rule = call.body(CandidateRequest.class).promotionRule();
        if (rule == PromotionRule.MUST) {
            throw Texts.body("promotionRule", "is 'must'; expected prefer, neutral, prefer_not or must_not");
        }
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(candidate(changes.state(), key));
            Instant now = finding.now();
            return changes.make(
                    call,
                    new NoteChange.RegisterCandidate(key, rule, now),
                    (state, id) -> Reply.of(CandidateDocument.of(key, new Notes.Candidate(rule, now), ruleLife)));
        });
    }

    private CompletionStage<Reply> withdraw(Call call) {
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(candidate(changes.state(), key));
            return changes.make(call, new NoteChange.WithdrawCandidate(key), (state, id) -> Reply.nothing());
        });
    }

    private static Optional<AdvertisedHostDocument> host(ClusterState state, InstanceKey key) {
        return Optional.ofNullable(state.notes().unresolved().get(key))
                .map(host -> new AdvertisedHostDocument(key.toString(), host));
    }

    private CompletionStage<Reply> host(Call call) {
        return finding.key(call)
                .thenApply(key -> host(changes.state(), key)
                        .map(Reply::of)
                        .orElseThrow(() -> new Rejected(NOT_SET, key + " goes by its own name")));
    }

    private CompletionStage<Reply> rename(Call call) {
        String host =
                Texts.required("host", call.body(AdvertisedHostRequest.class).host());
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(host(changes.state(), key));
            return changes.make(
                    call,
                    new NoteChange.SetUnresolvedName(key, host),
                    (state, id) -> Reply.of(new AdvertisedHostDocument(key.toString(), host)));
        });
    }

    private CompletionStage<Reply> unname(Call call) {
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(host(changes.state(), key));
            return changes.make(call, new NoteChange.SetUnresolvedName(key, ""), (state, id) -> Reply.nothing());
        });
    }

    private static AliasDocument alias(ClusterState state, ClusterView cluster) {
        String override = state.notes().aliasOverrides().getOrDefault(cluster.name(), "");
        return override.isEmpty()
                ? new AliasDocument(cluster.name(), cluster.alias(), false)
                : new AliasDocument(cluster.name(), override, true);
    }

    private CompletionStage<Reply> setAlias(Call call) {
        String alias = Texts.required("alias", call.body(AliasRequest.class).alias());
        Aliases.objection(alias, keyPrefix).ifPresent(why -> {
            throw new Rejected(ProblemCode.INVALID_BODY, why);
        });
        ClusterView cluster = finding.cluster(call);
        call.requireUnchanged(Optional.of(alias(changes.state(), cluster)));
        finding.view()
                .clusterByAlias(alias)
                .filter(holder -> !holder.name().equals(cluster.name()))
                .ifPresent(holder -> {
                    throw new Rejected(
                            REFUSED_BY_STATE,
                            "the alias '" + alias + "' belongs to " + holder.name() + "; give that one another first");
                });
        return changes.make(
                call,
                new NoteChange.SetAliasOverride(cluster.name(), alias),
                (state, id) -> Reply.of(alias(state, cluster)));
    }

    private CompletionStage<Reply> removeAlias(Call call) {
        ClusterView cluster = finding.cluster(call);
        call.requireUnchanged(Optional.of(alias(changes.state(), cluster)));
        return changes.make(call, new NoteChange.SetAliasOverride(cluster.name(), ""), (state, id) -> Reply.nothing());
    }
}
