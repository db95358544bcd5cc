package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.run.BlockingClients;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.health.SemiSyncVerdict;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ends a client's lock that keeps a replica from being repointed while the primary's commits wait for that replica.
 * Blocks the calling thread. Not thread-safe.
 */
final class AwaitedAcknowledger {

    private final RecoveryServices services;
    private final BlockingClients blockingClients;
    private @Nullable Deadline gracePeriod;

    AwaitedAcknowledger(RecoveryServices services, Consumer<String> timeline) {
        this.services = services;
        this.blockingClients = new BlockingClients(services.gateways(), timeline);
    }

    /** To be called before each attempt, because waiting commits can hold up the attempt's probe of the primary. */
    void watch(ServerRepair.Converge repair) {
        if (!repair.mayHoldUpCommits()) {
            gracePeriod = null;
        } else if (gracePeriod == null) {
            gracePeriod = services.tasks().deadline(BlockingClients.GRACE_PERIOD);
        }
    }

    /** To be called after each attempt that could not repoint the replica. */
    void releaseIfOverdue(ServerRepair.Converge repair, StepGuard guard) {
        if (gracePeriod != null && gracePeriod.isExpired()) {
            gracePeriod = null;
            release(repair, guard);
        }
    }

    private void release(ServerRepair.Converge repair, StepGuard guard) {
        InstanceKey primary = repair.entry().wantedSource().orElseThrow();
        BlockingClients.Permission permission = new BlockingClients.Permission(
                services.policies()
                        .of(primary.toString())
                        .recovery()
                        .promotion()
                        .disconnectsBlockers(),
                new WriteClaim(WriteClaim.Kind.REPAIR, ConvergenceAction.CLAIM_HOLDER, guard, guard),
                guard);
        findBlockageOfCommits(repair.key(), primary)
                .ifPresent(blockage -> blockingClients.release(repair.key(), blockage, permission));
    }

    /** Reads the primary again, because another replica may have begun to acknowledge since its last probe. */
    private Optional<Blockage> findBlockageOfCommits(InstanceKey replica, InstanceKey primary) {
        try (ServerGateway replicaServer = services.gateways().withTimeout(replica, BlockingClients.CALL_TIMEOUT);
                ServerGateway primaryServer = services.gateways().withTimeout(primary, BlockingClients.CALL_TIMEOUT)) {
            Optional<Blockage> blockage = replicaServer.clients().findBlockage(/* hasBacklog= */ true);
            return blockage.isPresent() && waitsForReplicas(primaryServer.probe()) ? blockage : Optional.empty();
        } catch (ServerException unreachable) {
            return Optional.empty();
        }
    }

    private static boolean waitsForReplicas(Instance primary) {
        return !primary.isReadOnly() && !SemiSyncVerdict.of(primary).canCommit();
    }
}
