package io.quorate.http.v1.recovery;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.api.Json;
import io.quorate.api.KeyJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.Settings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.model.InstanceKey;
import io.quorate.service.Failures;
import io.quorate.service.Recoveries;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Recovering on request, and the switch for recovering without one. */
public record RecoveryRoutes(Lookup lookup, Recoveries recoveries, Settings settings) {

    public void addTo(EndpointTable table) {
        table.changeOrShow("recover/:host/:port", r -> recover(r, skipsProcesses(r)));
        table.changeOrShow("recover/:host/:port/:candidateHost/:candidatePort", r -> recover(r, skipsProcesses(r)));
        table.changeOrShow("recover-lite/:host/:port", r -> recover(r, true));
        table.changeOrShow("recover-lite/:host/:port/:candidateHost/:candidatePort", r -> recover(r, true));
        table.change("disable-global-recoveries", r -> disable(r, true));
        table.change("enable-global-recoveries", r -> disable(r, false));
        table.read("check-global-recoveries", this::check);
        table.read("automated-recovery-filters", this::filters);
    }

    private static boolean skipsProcesses(ApiRequest request) {
        return request.query("skipProcesses").equals("true");
    }

    private CompletionStage<Answer> recover(ApiRequest request, boolean skipHooks) {
        if (request.planId().isPresent()) {
            throw new BadRequest(
                    "A recovery does not accept planId, because it plans after stopping the I/O threads; nothing was done");
        }
        CompletionStage<InstanceKey> failed = lookup.key(request);
        if (request.isDryRun()) {
            return failed.thenCombine(candidate(request), this::show).thenCompose(answer -> answer);
        }
        return failed.thenCombine(candidate(request), (key, candidate) -> recover(request, key, candidate, skipHooks))
                .thenCompose(answer -> answer);
    }

    private CompletionStage<Answer> show(InstanceKey failed, Optional<InstanceKey> candidate) {
        return recoveries
                .preview(failed, candidate)
                .thenApply(told -> new TakeoverRoutes(lookup, recoveries, settings).answer(told, "recover"));
    }

    /** A candidate that cannot be read is ignored, as it always was. */
    private CompletionStage<Optional<InstanceKey>> candidate(ApiRequest request) {

        try {
            return lookup.optionalKey(request, "candidate").exceptionally(failure -> Optional.empty());
        } catch (BadRequest unreadable) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private CompletionStage<Answer> recover(
            ApiRequest request, InstanceKey failed, Optional<InstanceKey> candidate, boolean skipHooks) {
        return recoveries.recover(request, failed, candidate, skipHooks).handle((done, failure) -> {
            if (failure != null) {
                Failures.passOn(failure);
                return Answer.error(
                        "Recovery of " + failed + " failed: " + Failures.sentence(failure), KeyJson.of(failed));
            }
            return done.promoted()
                    .map(key -> Answer.ok(done.message(), KeyJson.of(key)))
                    .orElseGet(() -> Answer.error(done.message(), KeyJson.of(failed)));
        });
    }

    private CompletionStage<Answer> disable(ApiRequest request, boolean disabled) {
        String word = disabled ? "disabled" : "enabled";
        return recoveries
                .setEnabled(request, !disabled)
                .thenApply(state -> Answer.ok("Global recoveries are " + word, Json.string(word)));
    }

    private Answer check(ApiRequest request) {
        String word = lookup.fleet().state().recoveries().areDisabled() ? "disabled" : "enabled";
        return Answer.ok("Global recoveries are " + word, Json.string(word));
    }

    private Answer filters(ApiRequest request) {
        Settings.Filters filters = settings.filters();
        return Answer.ok("Automated recovery configuration details", json -> {
            json.writeStartObject();
            writeList(
                    json,
                    "RecoverIntermediateMasterClusterFilters",
                    filters.recoverIntermediate().entries());
            writeList(
                    json,
                    "RecoverMasterClusterFilters",
                    filters.recoverPrimary().entries());
            writeList(json, "RecoveryIgnoreHostnameFilters", filters.recoveryIgnoreHosts());
            json.writeEndObject();
        });
    }

    private static void writeList(JsonGenerator json, String name, List<String> values) throws IOException {
        json.writeFieldName(name);
        Json.strings(values).writeTo(json);
    }
}
