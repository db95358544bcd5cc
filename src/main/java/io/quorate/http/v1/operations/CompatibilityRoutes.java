package io.quorate.http.v1.operations;

import io.quorate.api.KeyJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.move.Candidates;
import io.quorate.operations.plan.move.Compatibility;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Whether one server could replicate from another, and who of many could lead; by what was last seen. */
public record CompatibilityRoutes(Lookup lookup) {

    public void addTo(EndpointTable table) {
        table.ask("can-replicate-from/:host/:port/:belowHost/:belowPort", r -> canReplicate(r, false));
        table.ask("can-replicate-from-gtid/:host/:port/:belowHost/:belowPort", r -> canReplicate(r, true));
        table.ask("get-candidate-replica/:host/:port", this::candidate);
        table.ask("get-candidate-slave/:host/:port", this::candidate);
    }

    private CompletionStage<Answer> canReplicate(ApiRequest request, boolean byGtid) {
        return lookup.keys(request).thenApply(keys -> {
            Situation situation = lookup.fleet().situation(keys.own(), keys.other());
            Optional<Refusal> objection = Compatibility.objection(situation, keys.own(), keys.other(), byGtid);
            return objection
                    .map(why -> Answer.error(OrchestratorPhrases.message(why)))
                    .orElseGet(() -> Answer.ok("true", KeyJson.of(keys.other())));
        });
    }

    private CompletionStage<Answer> candidate(ApiRequest request) {
        return lookup.key(request).thenApply(key -> {
            Situation situation = lookup.fleet().situation(key);
            Checked<Instance> source = situation.known(key);
            return source.refusal()
                    .map(why -> Answer.error(OrchestratorPhrases.message(why)))
                    .orElseGet(() -> Candidates.of(situation, key)
                            .best()
                            .map(best -> Answer.ok("Candidate of " + key + ": " + best.key(), KeyJson.of(best.key())))
                            .orElseGet(() -> Answer.error("No candidate: " + nobody(situation, key))));
        });
    }

    private static String nobody(Situation situation, InstanceKey key) {
        List<InstanceKey> replicas =
                situation.replicasOf(key).stream().map(Member::key).toList();
        return replicas.isEmpty()
                ? key + " has no replicas"
                : "none of " + replicas + " is reachable and can be a source for the others";
    }
}
