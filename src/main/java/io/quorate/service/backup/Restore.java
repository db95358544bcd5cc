package io.quorate.service.backup;

import io.quorate.consensus.log.ChangeRejected;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.DiscardChange;
import io.quorate.consensus.statemachine.Discards;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.Footprint;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.service.Failures;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.RestoreDocument;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Restores a backup by proposing changes to the replicated log of a running node. Downtimes, fences and the global
 * recovery switch are restored before the list of monitored servers, so no server is monitored without
 * them. An interrupted restore is
 * therefore safe, and running it again applies the remaining changes. The methods block.
 *
 * @param probe probes a server without discovering it; empty if the server is unreachable
 * @param primaryKeyPrefix {@code KVClusterMasterPrefix}
 */
public record Restore(
        ReplicatedLog log,
        Function<InstanceKey, CompletionStage<Optional<Instance>>> probe,
        String primaryKeyPrefix,
        InstantSource clock) {

    /** Changes are proposed without waiting for earlier commits, until this many bytes are pending. */
    private static final long PIPELINE_BYTES = 32 * 1024;

    private static final int ATTEMPTS = 3;

    /** Whether the state contains no data from clients or from discovery. */
    public boolean isStoreEmpty() {
        ReplicatedState state = log.state();
        return state.fleet().known().isEmpty()
                && state.metadata().equals(ServerMetadata.EMPTY)
                && !state.recoveries().areRecoveriesDisabled()
                && state.recoveries().recoveries().isEmpty()
                && MetadataRestore.clientEntries(state, primaryKeyPrefix).isEmpty();
    }

    /** What {@link #run} would do. */
    public RestoreDocument preview(Backup backup, boolean isReplaceMode) {
        return plan(backup, isReplaceMode, new LiveServers(probe)).report();
    }

    /**
     * Fails with {@link Rejected} if a change is not committed.
     *
     * @param isReplaceMode whether to overwrite and remove current entries, rather than only add missing ones
     */
    public RestoreDocument run(Backup backup, boolean isReplaceMode) {
        LiveServers servers = new LiveServers(probe);
        // Planning waits for probes, and the state can change meanwhile. So plan once to fill the probe cache, and then
        // plan again against the current state.
        var _ = plan(backup, isReplaceMode, servers);
        RestorePlan plan = plan(backup, isReplaceMode, servers);
        Optional<String> refusal = commit(plan.changes());
        // Restore the clusters again. Meanwhile discovery may have registered a cluster, or removed a restored cluster
        // whose servers were not known yet.
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            RestorePlan clusterPlan = new RestorePlan(backup, log.state(), isReplaceMode, clock.instant());
            new ClusterRestore(clusterPlan, servers).addClusters();
            refusal = commit((refusal.isPresent() ? plan(backup, isReplaceMode, servers) : clusterPlan).changes());
        }
        if (refusal.isPresent()) {
            throw incompleteRestore(ProblemCode.REFUSED_BY_STATE, refusal.get());
        }
        return plan.report();
    }

    private RestorePlan plan(Backup backup, boolean isReplaceMode, LiveServers servers) {
        RestorePlan plan = new RestorePlan(backup, log.state(), isReplaceMode, clock.instant());
        MetadataRestore metadata = new MetadataRestore(plan);
        HistoryRestore history = new HistoryRestore(plan, servers);
        if (!plan.entriesToWrite(
                        "recoveriesDisabled",
                        recoverySwitchAsMap(plan.savedState),
                        recoverySwitchAsMap(plan.currentState))
                .isEmpty()) {
            plan.add(new RecoveryChange.SetRecoveriesDisabled(true));
            plan.warn("Automatic recoveries are disabled, as in the backup; enable-global-recoveries enables them");
        }
        metadata.addServerMetadata();
        if (!log.supports(Formats.V9)) {
            new TagRestore(plan).reportShortenedEntries();
        }
        metadata.addPermanentRules();
        addDiscards(plan);
        history.addLostServerDowntimes();
        history.addFences();
        history.addRecoveries();

        new ClusterRestore(plan, servers).addClusters();
        metadata.addServers();
        metadata.addRegistrations();
        history.addAudits();
        history.addTopologies();
        metadata.addKeyValues(primaryKeyPrefix);
        // The servers may have changed in any way since the backup, so a job must not continue from its recorded step.
        plan.savedState
                .jobRegistry()
                .open()
                .forEach(job -> plan.warn("Jobs are not restored, and " + job.label() + " was "
                        + job.state().apiName() + " at the time of the backup; start it again if you still need it"));
        // A backup does not even say whether there were tokens, so the report always mentions them.
        plan.warn("API tokens and access tokens are not part of a backup. Tokens that this installation does not"
                + " already have are lost; create them again");
        if (!plan.keysToRemove(
                        "recoveriesDisabled",
                        recoverySwitchAsMap(plan.savedState),
                        recoverySwitchAsMap(plan.currentState))
                .isEmpty()) {
            plan.add(new RecoveryChange.SetRecoveriesDisabled(false));
            plan.warn("Automatic recoveries are enabled, as in the backup");
        }
        return plan;
    }

    /** Like the other histories, these records are only added. */
    private void addDiscards(RestorePlan plan) {
        Discards current = plan.currentState.metadata().discardRecords();
        List<Discard> missing = plan.savedState.metadata().discardRecords().all().stream()
                .filter(discard -> current.find(discard.server(), discard.id()).isEmpty())
                .toList();
        if (log.supports(Formats.V8)) {
            missing.forEach(discard -> plan.add(new DiscardChange.RecordDiscard(discard)));
            plan.countRestored("discards", missing.size());
        } else if (!missing.isEmpty()) {
            plan.omit(
                    "The records of discarded transactions are not restored, because not every node supports log format 8;"
                            + " finish the upgrade and restore again");
        }
    }

    /**
     * Represents the global recovery switch as a map with one entry while recoveries are disabled, so that
     * {@code RestorePlan} can compare it like other entries.
     */
    private static Map<String, Boolean> recoverySwitchAsMap(ReplicatedState state) {
        return state.recoveries().areRecoveriesDisabled() ? Map.of("global", true) : Map.of();
    }

    /** Commits the changes in order. Returns the reason of the first refused change; empty if none was refused. */
    private Optional<String> commit(List<Change> changes) {
        List<String> refusals = new ArrayList<>();
        List<CompletionStage<Outcome>> pendingProposals = new ArrayList<>();
        long pendingBytes = 0;
        for (Change change : changes) {
            if (pendingBytes >= PIPELINE_BYTES || change instanceof FleetChange || change instanceof RecoveryChange) {
                await(pendingProposals, refusals);
                pendingBytes = 0;
            }
            pendingProposals.add(log.propose(change));
            pendingBytes += Footprint.of(change);
        }
        await(pendingProposals, refusals);
        return refusals.stream().findFirst();
    }

    private static void await(List<CompletionStage<Outcome>> pendingProposals, List<String> refusals) {
        try {
            for (CompletionStage<Outcome> proposal : pendingProposals) {
                if (proposal.toCompletableFuture().join() instanceof Outcome.Refused refused) {
                    refusals.add(refused.reason());
                }
            }
            pendingProposals.clear();
        } catch (CompletionException e) {
            throw incompleteRestore(
                    e.getCause() instanceof ChangeRejected rejected
                            ? Failures.code(rejected)
                            : ProblemCode.OUTCOME_UNKNOWN,
                    Failures.messageOf(e));
        }
    }

    private static Rejected incompleteRestore(ProblemCode code, String reason) {
        return new Rejected(
                code,
                "the restore is incomplete: " + reason
                        + ". Running the restore again is safe and applies the remaining changes",
                "Fix the cause and run the restore again.");
    }
}
