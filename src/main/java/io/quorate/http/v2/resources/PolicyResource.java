package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.api.v2.PolicyDocument;
import io.quorate.api.v2.PolicyDocument.PolicyChange;
import io.quorate.api.v2.PolicyDocument.PolicyRequest;
import io.quorate.api.v2.ProblemCode;
import io.quorate.http.Rejected;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Reply;
import io.quorate.policy.ConfiguredPolicy;
import io.quorate.readmodel.ClusterView;
import io.quorate.statemachine.ClusterBook;
import io.quorate.statemachine.ClusterChange.SetPolicy;
import io.quorate.statemachine.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** What is set for one cluster alone. */
final class PolicyResource {

    private final Finding finding;
    private final Changes changes;
    private final ConfiguredPolicy configured;

    PolicyResource(Finding finding, Changes changes, ConfiguredPolicy configured) {
        this.finding = finding;
        this.changes = changes;
        this.configured = configured;
    }

    List<Endpoint> endpoints() {
        String policy = "clusters/:cluster/policy";
        return List.of(
                Endpoint.get(policy, "The settings that hold for it, and who decides on each")
                        .answers(PolicyDocument.class)
                        .mayFail(UNKNOWN_CLUSTER)
                        .by(call -> Reply.of(document(changes.state(), finding.cluster(call)))),
                Endpoint.put(policy, "Sets these for it alone, and leaves all others to the configuration")
                        .takes(PolicyRequest.class)
                        .answers(PolicyDocument.class)
                        .mayFail(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .canBeTried()
                        .conditional()
                        .asks(call ->
                                set(call, true, call.body(PolicyRequest.class).settings())),
                Endpoint.patch(policy, "Changes some settings of its own")
                        .takes(PolicyChange.class)
                        .answers(PolicyDocument.class)
                        .mayFail(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .canBeTried()
                        .conditional()
                        .asks(call -> set(call, false, texts(call.body(PolicyChange.class)))),
                Endpoint.delete(policy, "Leaves everything to the configuration again")
                        .answersNothing()
                        .mayFail(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .canBeTried()
                        .conditional()
                        .asks(this::remove));
    }

    private PolicyDocument document(ClusterState state, ClusterView cluster) {
        return PolicyDocument.of(
                cluster,
                configured,
                state.clusters()
                        .of(cluster.name())
                        .map(ClusterBook.Entry::settings)
                        .orElse(new TreeMap<>()));
    }

    /** An empty value takes a setting away. */
    private static Map<String, String> texts(PolicyChange change) {
        Map<String, String> texts = new TreeMap<>();
        change.settings().forEach((name, value) -> texts.put(name, value.orElse("")));
        return texts;
    }

    private CompletionStage<Reply> set(Call call, boolean isWhole, Map<String, String> settings) {
        SortedMap<String, String> checked = new TreeMap<>();
        settings.forEach((name, text) -> {
            String value = text.strip();
            Optional<String> objection = value.isEmpty() ? Optional.empty() : configured.objection(name, value);
            objection.ifPresent(sentence -> {
                throw new Rejected(ProblemCode.INVALID_BODY, sentence);
            });
            checked.put(name, value);
        });
        return change(call, isWhole, checked, (state, cluster) -> Reply.of(document(state, cluster)));
    }

    private CompletionStage<Reply> remove(Call call) {
        return change(call, true, new TreeMap<>(), (state, cluster) -> Reply.nothing());
    }

    private interface Done {
        Reply reply(ClusterState state, ClusterView cluster);
    }

    private CompletionStage<Reply> change(Call call, boolean isWhole, SortedMap<String, String> settings, Done done) {
        ClusterView cluster = finding.cluster(call);
        call.requireUnchanged(Optional.of(document(changes.state(), cluster)));
        String id = cluster.id().orElseThrow(() -> new Rejected(REFUSED_BY_STATE, cluster.whyItHasNoId()));
        return changes.make(call, new SetPolicy(id, isWhole, settings), (state, number) -> done.reply(state, cluster));
    }
}
