package io.quorate.service;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange.SetRecoveriesDisabled;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.recovery.plan.takeover.TakeoverCommand;
import io.quorate.control.act.recovery.plan.takeover.TakeoverRequest;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.SuccessorChain;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.port.Ports;
import io.quorate.service.port.RecoveryCommands;
import io.quorate.service.port.TakeoverCommands.TakeoverOutcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Requested recoveries and takeovers, the global recovery switch, and fences. */
public record Recoveries(FleetLookup fleet, Changes changes, Ports ports) {

    public CompletionStage<ReplicatedState> setEnabled(Requester requester, boolean enabled) {
        return changes.propose(requester, new SetRecoveriesDisabled(!enabled));
    }

    /** Recovers the failed server. This method has no dry run; use {@link #preview} for that. */
    public CompletionStage<RecoveryCommands.ManualRecoveryResult> recover(
            Requester requester, InstanceKey failedServer, Optional<InstanceKey> candidate, boolean skipHooks) {
        requireOperator(requester, failedServer, candidate);
        return commands(requester, "recover " + failedServer).recover(failedServer, candidate, skipHooks);
    }

    /** What a recovery of this primary would do now, whether or not it has failed. */
    public CompletionStage<TakeoverOutcome> preview(
            Requester requester, InstanceKey primary, Optional<InstanceKey> candidate) {
        requireOperator(requester, primary, candidate);
        ClusterView cluster = fleet.view()
                .clusterOf(primary)
                .filter(candidateCluster -> candidateCluster.topology().roots().stream()
                        .map(Member::key)
                        .anyMatch(primary::equals))
                .orElseThrow(() -> new Rejected(
                        ProblemCode.REFUSED,
                        primary + " is not the primary of a known cluster; only a primary's recovery has a dry run"));
        return ports.recovery()
                .takeovers()
                .run(new TakeoverCommand.Forced(
                        cluster.topology(),
                        cluster.alias(),
                        cluster.domain(),
                        candidate,
                        "recover",
                        /* isDryRun= */ true,
                        Optional.empty()));
    }

    /** {@link TakeoverRequest} describes the target and the two options. */
    public CompletionStage<TakeoverOutcome> takeOver(
            Requester requester,
            ClusterView cluster,
            Optional<InstanceKey> target,
            boolean mayChooseTarget,
            boolean startsOldPrimary,
            Optional<String> planId) {
        requireOperator(requester, cluster, target);
        TakeoverRequest request = new TakeoverRequest(target, mayChooseTarget, startsOldPrimary);
        return commands(requester, "let a replica take over in " + cluster.alias())
                .takeovers()
                .run(new TakeoverCommand.Graceful(
                        cluster.topology(), cluster.alias(), cluster.domain(), request, requester.isDryRun(), planId));
    }

    public CompletionStage<TakeoverOutcome> forceFailover(
            Requester requester, ClusterView cluster, Optional<InstanceKey> target, Optional<String> planId) {
        requireOperator(requester, cluster, target);
        String command = target.isPresent() ? "force-master-takeover" : "force-master-failover";
        return commands(requester, "replace the primary of " + cluster.alias())
                .takeovers()
                .run(new TakeoverCommand.Forced(
                        cluster.topology(),
                        cluster.alias(),
                        cluster.domain(),
                        target,
                        command,
                        requester.isDryRun(),
                        planId));
    }

    /** Releases the server's fence. Completes with whether the server was fenced. */
    public CompletionStage<Boolean> releaseFence(Requester requester, InstanceKey key) {
        changes.authorizer().requireOperator(requester, key);
        Optional<Change> release =
                StatusWriter.fenceReleaseChange(ports.log(), key, ports.clock().instant());
        if (release.isPresent()) {
            return changes.propose(requester, release.get()).thenApply(state -> true);
        }
        if (fleet.view().member(key).isEmpty()) {
            throw new Rejected(
                    ProblemCode.UNKNOWN_INSTANCE,
                    "Unknown server " + key + "; 'quorate-client fences' lists the fenced servers");
        }
        return CompletableFuture.completedFuture(false);
    }

    /** The server that replaced a failed primary. */
    public InstanceKey successorOf(InstanceKey failedServer) {
        RecoveryHistory history = ports.readModel().state().recoveries();
        return history.serverStatuses()
                .of(failedServer)
                .filter(ServerStatus::isLeftBehind)
                .map(ServerStatus::primary)
                .or(() -> SuccessorChain.currentSuccessorOf(failedServer, history.recoveries()))
                .orElseThrow(() -> new Rejected(
                        ProblemCode.REFUSED,
                        "No known recovery has replaced " + failedServer + "; name the source to replicate from"));
    }

    private void requireOperator(Requester requester, InstanceKey failedServer, Optional<InstanceKey> candidate) {
        changes.authorizer().requireOperator(requester, failedServer);
        candidate.ifPresent(server -> changes.authorizer().requireOperator(requester, server));
    }

    private void requireOperator(Requester requester, ClusterView cluster, Optional<InstanceKey> successor) {
        changes.authorizer().requireOperator(requester, cluster);
        successor.ifPresent(server -> changes.authorizer().requireOperator(requester, server));
    }

    private RecoveryCommands commands(Requester requester, String description) {
        ObserveOnly.refuseUnlessDryRun(ports, requester);
        return ports.recovery().forRequest(requester.idempotentRequest(description));
    }
}
