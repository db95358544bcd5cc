package io.quorate.http.v1.recovery;

import io.quorate.api.Json;
import io.quorate.api.PreviewJson;
import io.quorate.api.RecoveryJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.Settings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.model.RecoveryRecord;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.Failures;
import io.quorate.service.Recoveries;
import io.quorate.service.port.TakeoverCommands.Asked;
import io.quorate.service.port.TakeoverCommands.BrokenOff;
import io.quorate.service.port.TakeoverCommands.Ended;
import io.quorate.service.port.TakeoverCommands.Previewed;
import io.quorate.service.port.TakeoverCommands.Refused;
import io.quorate.service.port.TakeoverCommands.Told;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Replacing a primary that nobody has found dead: as planned, or by force. Each can be shown first. */
public record TakeoverRoutes(Lookup lookup, Recoveries recoveries, Settings settings) {

    private static final String BY_HINT = "/:clusterHint";
    private static final String BY_SERVER = "/:host/:port";
    private static final String TO = "/:designatedHost/:designatedPort";

    public void addTo(EndpointTable table) {
        for (String cluster : new String[] {BY_HINT, BY_SERVER}) {
            table.changeOrShow("graceful-master-takeover" + cluster, r -> takeOver(r, false));
            table.changeOrShow("graceful-master-takeover" + cluster + TO, r -> takeOver(r, false));
            table.changeOrShow("graceful-master-takeover-auto" + cluster, r -> takeOver(r, true));
            table.changeOrShow("graceful-master-takeover-auto" + cluster + TO, r -> takeOver(r, true));
            table.changeOrShow("force-master-failover" + cluster, r -> force(r, "force-master-failover"));
            table.changeOrShow("force-master-takeover" + cluster + TO, r -> force(r, "force-master-takeover"));
        }
    }

    private CompletionStage<Answer> takeOver(ApiRequest request, boolean isAuto) {
        ClusterView cluster = lookup.cluster(request);
        return lookup.optionalKey(request, "designated")
                .thenCompose(target -> recoveries.takeOver(
                        request, new Asked(cluster, target, isAuto, isAuto, request.isDryRun(), request.planId())))
                .handle((told, failure) ->
                        answer(told, failure, isAuto ? "graceful-master-takeover-auto" : "graceful-master-takeover"));
    }

    private CompletionStage<Answer> force(ApiRequest request, String command) {
        ClusterView cluster = lookup.cluster(request);
        return lookup.optionalKey(request, "designated")
                .thenCompose(target -> recoveries.force(request, cluster, target, request.planId()))
                .handle((told, failure) -> answer(told, failure, command));
    }

    private Answer answer(@Nullable Told told, @Nullable Throwable failure, String command) {
        if (failure != null) {
            Failures.passOn(failure);
            return Answer.error(command + ": " + Failures.sentence(failure));
        }
        return answer(Objects.requireNonNull(told), command);
    }

    Answer answer(Told told, String command) {
        if (told instanceof Refused refused) {
            return Answer.error(OrchestratorPhrases.message(
                    refused.obstacles().stream()
                            .flatMap(obstacle -> obstacle.causes().stream())
                            .toList(),
                    command,
                    command + ": " + refused.sentence()));
        }
        if (told instanceof Previewed previewed) {
            return Answer.ok(
                    "Nothing was changed. " + previewed.preview().operation(), PreviewJson.of(previewed.preview()));
        }
        if (told instanceof BrokenOff off) {
            return Answer.error(command + " was interrupted: " + off.reason(), recovery(off.uid()));
        }
        Ended ended = (Ended) told;
        RecoveryRecord.Result result = ended.result();
        String errors = String.join("; ", result.errors());
        if (!result.isSuccessful() && result.successor().isPresent()) {
            return Answer.error(
                    command + ": successor promoted: " + result.successor().get() + "; but: " + errors,
                    recovery(ended.uid()));
        }
        return result.successor()
                .map(key -> Answer.ok(
                        command + ": successor promoted: " + key + (errors.isEmpty() ? "" : "; but: " + errors),
                        recovery(ended.uid())))
                .orElseGet(() -> Answer.error(
                        command + ": no successor promoted: Recovery attempted yet no replica promoted: " + errors,
                        recovery(ended.uid())));
    }

    private Json.Body recovery(String uid) {
        RecoveryJson form = AuditRoutes.form(settings, lookup.now());
        return lookup.fleet()
                .state()
                .recoveries()
                .recovery(uid)
                .<Json.Body>map(record -> json -> form.write(json, record))
                .orElseGet(Json::nothing);
    }
}
