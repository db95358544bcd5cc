package io.quorate.service.imports;

import io.quorate.config.keys.Values;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.InstanceKey;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ImportReport;
import io.quorate.service.api.v2.ImportRequest;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.imports.ImportDraft.Kind;
import io.quorate.service.imports.ImportDraft.Result;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The changes that import the state of orchestrator or ham4db. Servers are added last, so that no server is monitored
 * before downtimes, promotion rules, recovery block periods and the global recovery switch are stored. After an
 * interruption, a new plan contains only what is still missing.
 */
public record ImportPlan(List<List<Change>> batches, ImportReport report) {

    private static final int SERVERS_PER_CHANGE = 2000;

    /**
     * @param replace whether imported entries overwrite stored entries that differ
     * @throws Rejected if the request is invalid
     */
    public static ImportPlan of(
            ImportRequest request, boolean replace, ReplicatedState state, Values settings, Instant now) {
        ImportDraft draft = new ImportDraft(state);
        boolean wereRecoveriesDisabled = state.recoveries().areRecoveriesDisabled();
        if (request.recoveriesDisabled() && !wereRecoveriesDisabled) {
            draft.add(new RecoveryChange.SetRecoveriesDisabled(true));
        }
        new MetadataImport(draft, replace, settings, now).add(request);
        request.recoveries().forEach(new RecoveryImport(draft, settings, now)::add);
        draft.endBatch();
        addServers(request, draft);
        if (wereRecoveriesDisabled && !request.recoveriesDisabled()) {
            if (replace) {
                draft.add(new RecoveryChange.SetRecoveriesDisabled(false));
            } else {
                draft.warn(
                        "Recoveries are enabled in the imported state but stay disabled here; --replace enables them");
            }
        }
        return draft.finish();
    }

    private static void addServers(ImportRequest request, ImportDraft draft) {
        List<InstanceKey> newServers = new ArrayList<>();
        request.servers().stream().map(ImportDraft::parseKey).distinct().forEach(key -> {
            boolean isKnown = draft.state().fleet().known().contains(key);
            draft.count(Kind.SERVERS, isKnown ? Result.UNCHANGED : Result.IMPORTED);
            if (!isKnown) {
                newServers.add(key);
            }
        });
        for (int from = 0; from < newServers.size(); from += SERVERS_PER_CHANGE) {
            draft.add(new FleetChange.Discover(
                    new TreeSet<>(newServers.subList(from, Math.min(newServers.size(), from + SERVERS_PER_CHANGE)))));
            draft.endBatch();
        }
    }

    /** Stops after the first batch in which a change fails or is refused. */
    public CompletionStage<ImportReport> commit(ReplicatedLog log) {
        CompletionStage<Void> committedBatches = CompletableFuture.completedFuture(null);
        for (List<Change> batch : batches) {
            committedBatches = committedBatches.thenCompose(ignored -> CompletableFuture.allOf(batch.stream()
                    .map(change -> log.propose(change)
                            .thenAccept(ImportPlan::requireAccepted)
                            .toCompletableFuture())
                    .toArray(CompletableFuture[]::new)));
        }
        return committedBatches.thenApply(ignored -> report);
    }

    private static void requireAccepted(Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused) {
            throw new Rejected(
                    ProblemCode.REFUSED_BY_STATE,
                    "The state changed during the import: " + refused.reason(),
                    "Repeat the import.");
        }
    }
}
