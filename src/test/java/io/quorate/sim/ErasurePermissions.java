package io.quorate.sim;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.PendingCopy;
import io.quorate.sim.server.Erasure;
import io.quorate.sim.server.SimServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The permissions that are in force. Each one lapses when its request and its copy have ended. */
final class ErasurePermissions implements SimRaft.Listener {

    private final Simulation sim;
    private final List<ErasurePermission> permissions = new ArrayList<>();
    private final Set<ErasurePermission> usedPermissions = new HashSet<>();
    /** Maps each recovery's UID to the server that had the failed address when the recovery began. */
    private final Map<String, SimServer> failedServers = new HashMap<>();

    ErasurePermissions(Simulation sim) {
        this.sim = sim;
        sim.raft().listen(this);
    }

    void grant(ErasurePermission permission) {
        permissions.add(permission);
    }

    /** The permissions that allow the erasure, oldest first. They count as used from now on. */
    List<ErasurePermission> use(Erasure erasure) {
        return use(permission -> permission.covers(erasure));
    }

    List<ErasurePermission> useForRewind(SimServer server) {
        return use(permission -> permission.server() == server && permission.isForRewind());
    }

    private List<ErasurePermission> use(Predicate<ErasurePermission> isCovering) {
        removeLapsed();
        List<ErasurePermission> covering =
                permissions.stream().filter(isCovering).toList();
        usedPermissions.addAll(covering);
        return covering;
    }

    private void removeLapsed() {
        permissions.removeIf(permission -> !isCopyUnderWay(sim, permission.server())
                && (usedPermissions.contains(permission)
                        || !permission.isRequestOpen().getAsBoolean()));
    }

    /** Whether the server's address has the record of a copy that has not failed for good. */
    static boolean isCopyUnderWay(Simulation sim, SimServer server) {
        return TestTags.entryIn(sim.tags(server.name()), PendingCopy.class)
                .filter(copy -> copy.phase() != PendingCopy.Phase.FAILED)
                .isPresent();
    }

    @Override
    public void committed(String node, Change change, Transition transition) {
        removeLapsed();
        if (change instanceof RecoveryChange) {
            for (RecoveryRecord recovery : sim.state().recoveries().running()) {
                failedServers.putIfAbsent(
                        recovery.uid(), sim.network().server(recovery.failure().key()));
            }
        }
        if (change instanceof ClusterChange.SetPolicy) {
            // A new policy also covers a replaced primary that is still waiting to rejoin.
            sim.state().recoveries().serverStatuses().all().stream()
                    .filter(status -> status.isFenced() && status.key().equals(status.failed()))
                    .filter(status -> !status.has(ServerStatus.Flag.REJOIN_REFUSED))
                    .flatMap(status -> sim.state().recoveries().recovery(status.recoveryUid()).stream())
                    .filter(recovery -> recovery.successor().isPresent() && failedServers.containsKey(recovery.uid()))
                    .forEach(recovery -> onPrimaryReplaced(
                            failedServers.get(recovery.uid()), recovery.result().orElseThrow()));
        }
        if (change instanceof RecoveryChange.ConfirmCommits confirmation
                && transition.outcome().isDone()) {
            transition
                    .state()
                    .recoveries()
                    .recovery(confirmation.uid())
                    .filter(recovery -> failedServers.containsKey(recovery.uid()))
                    .ifPresent(recovery -> onPrimaryReplaced(
                            failedServers.get(recovery.uid()), recovery.result().orElseThrow()));
        }
        if (change instanceof RecoveryChange.ResolveRecovery resolution
                && transition.outcome().isDone()) {
            sim.state()
                    .recoveries()
                    .recovery(resolution.uid())
                    .filter(recovery -> recovery.kind().replacesPrimary()
                            && recovery.successor().isPresent())
                    .ifPresent(recovery -> onPrimaryReplaced(failedServers.get(recovery.uid()), resolution.result()));
        }
    }

    private void onPrimaryReplaced(SimServer failedServer, RecoveryRecord.Result result) {
        String onReturn = sim.checkedCluster(failedServer).setting(RecoveryKeys.AUTOMATIC_REJOIN);
        if (!result.isSuccessful()) {
            sim.recordCoverage(ErasureCoverage.UNSUCCESSFUL_FAILOVER);
        } else if (onReturn.equals("rebuild") || onReturn.equals("rewind")) {
            grant(new ErasurePermission(
                    failedServer,
                    ErasureCoverage.valueOf("AUTOMATIC_" + onReturn.toUpperCase(Locale.ROOT)),
                    /* allowsRows= */ true,
                    sim.network().writes().size(),
                    write -> false,
                    () -> true));
            if (onReturn.equals("rewind")) {
                // Such a replica may fetch the failed primary's waiting commits.
                sim.state()
                        .recoveries()
                        .serverStatuses()
                        .replicasLeftWith(failedServer.key())
                        .forEach(replica -> grant(new ErasurePermission(
                                sim.network().server(replica),
                                ErasureCoverage.AUTOMATIC_REWIND,
                                /* allowsRows= */ true,
                                sim.network().writes().size(),
                                write -> false,
                                () -> true)));
            }
        }
    }
}
