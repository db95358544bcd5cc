package io.quorate.service;

import io.quorate.api.v2.ProblemCode;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.operations.run.StatusWriter;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.Heirs;
import io.quorate.service.port.Ports;
import io.quorate.service.port.RecoveryCommands;
import io.quorate.service.port.TakeoverCommands.Asked;
import io.quorate.service.port.TakeoverCommands.Forced;
import io.quorate.service.port.TakeoverCommands.Told;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.RecoveryChange.SetRecoveriesDisabled;
import io.quorate.statemachine.RecoveryHistory;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Requested recoveries and takeovers, the global recovery switch, and fences. */
public record Recoveries(FleetLookup fleet, Changes changes, Ports ports) {

    public CompletionStage<ClusterState> setEnabled(Requester by, boolean enabled) {
        return changes.propose(by, new SetRecoveriesDisabled(!enabled));
    }

    /** Has no dry run; use {@link #preview}. */
    public CompletionStage<RecoveryCommands.Recovered> recover(
            Requester by, InstanceKey failed, Optional<InstanceKey> candidate, boolean skipHooks) {
        return commands(by, "recover " + failed).recover(failed, candidate, skipHooks);
    }

    /** What a recovery of this primary would do now, whether or not it has failed. */
    public CompletionStage<Told> preview(InstanceKey primary, Optional<InstanceKey> candidate) {
        ClusterView cluster = fleet.view()
                .clusterOf(primary)
                .filter(found ->
                        found.topology().heads().stream().map(Member::key).anyMatch(primary::equals))
                .orElseThrow(() -> new Rejected(
                        ProblemCode.REFUSED,
                        primary + " is not the primary of a known cluster; only a primary's recovery has a dry run"));
        return ports.recovery().takeovers().force(new Forced(cluster, candidate, "recover", true, Optional.empty()));
    }

    public CompletionStage<Told> takeOver(Requester by, Asked takeover) {
        return commands(by, "let a replica take over in " + takeover.cluster().alias())
                .takeovers()
                .takeOver(takeover);
    }

    public CompletionStage<Told> force(
            Requester by, ClusterView cluster, Optional<InstanceKey> target, Optional<String> planId) {
        String command = target.isPresent() ? "force-master-takeover" : "force-master-failover";
        return commands(by, "replace the primary of " + cluster.alias())
                .takeovers()
                .force(new Forced(cluster, target, command, by.isDryRun(), planId));
    }

    /** Returns whether the server was fenced. */
    public CompletionStage<Boolean> releaseFence(Requester by, InstanceKey key) {
        Optional<Change> release = new StatusWriter(ports.log(), ports.clock()).release(key);
        if (release.isPresent()) {
            return changes.propose(by, release.get()).thenApply(state -> true);
        }
        if (fleet.view().member(key).isEmpty()) {
            throw new Rejected(
                    ProblemCode.UNKNOWN_INSTANCE,
                    "Unknown server " + key + "; 'quorate-client fences' lists the fenced servers");
        }
        return CompletableFuture.completedFuture(false);
    }

    /** The server that replaced a failed primary. */
    public InstanceKey successorOf(InstanceKey failed) {
        RecoveryHistory history = ports.readModel().state().recoveries();
        return history.servers()
                .of(failed)
                .filter(ServerStatus::isLeftBehind)
                .map(ServerStatus::primary)
                .or(() -> Heirs.of(failed, history.recoveries()))
                .orElseThrow(() -> new Rejected(
                        ProblemCode.REFUSED,
                        "No recovery is known that replaced " + failed + "; name the source to replicate from"));
    }

    private RecoveryCommands commands(Requester by, String description) {
        ObserveOnly.refuseUnlessDryRun(ports, by);
        return ports.recovery().under(by.repeatable(description));
    }
}
