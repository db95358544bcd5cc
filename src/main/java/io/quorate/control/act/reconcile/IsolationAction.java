package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecordChange.RemoveEntry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.gate.Readings;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.executor.Eraser;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.reconcile.plan.IsolationRules;
import io.quorate.control.act.reconcile.plan.IsolationRules.Decision;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a primary writable again after an isolated Quorate node fenced it (set it read-only), unless a failover has
 * replaced that primary. Blocks the calling thread.
 */
final class IsolationAction {

    private static final Logger LOG = LoggerFactory.getLogger(IsolationAction.class);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The maximum time for which Quorate holds its maintenance lock on the server; enough for one probe and two
     * statements. If this leader dies meanwhile, the next leader has to wait this long.
     */
    private static final Duration MAX_LOCK_DURATION = Duration.ofSeconds(15);

    private final RecoveryServices services;
    private final ServerRepair.EndIsolationFence repair;
    private final InstanceKey key;
    private final LeaderLease lease;

    IsolationAction(RecoveryServices services, ServerRepair.EndIsolationFence repair, LeaderLease lease) {
        this.services = services;
        this.repair = repair;
        this.key = repair.primary();
        this.lease = lease;
    }

    void run() {
        try {
            if (makeWritableIfSafe()) {
                services.commit(new RemoveEntry(key, repair.fence()));
            }
        } catch (ServerException e) {
            LOG.warn("Failed to make {} writable after its isolation; retrying: {}", key, e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("Failed to end the isolation fence of {}; retrying: {}", key, e.toString());
        }
    }

    /** Makes the primary writable if that is safe. Returns whether the {@code isolation-fence} tag can be removed. */
    private boolean makeWritableIfSafe() throws ServerException {
        List<Instance> otherServers = IsolationRules.otherServers(services.state(), key, repair.cluster()).stream()
                .flatMap(other -> probe(other).stream())
                .toList();
        try (ServerGateway gateway = services.gateways().withTimeout(key, REPLY_TIMEOUT)) {
            // Check first, because taking the lock costs a commit and most checks end with waiting.
            Decision decision = probeAndDecide(gateway, otherServers);
            if (decision != Decision.MAKE_WRITABLE || !lease.allows()) {
                return decision == Decision.OBSOLETE;
            }
            Instant now = services.now();
            Outcome lockOutcome = services.commit(new MetadataChange.LockServers(
                    new TreeSet<>(List.of(key)),
                    services.node(),
                    "end the isolation fence of " + key + Maintenance.LOCK_MARK,
                    now,
                    now.plus(MAX_LOCK_DURATION)));
            if (!(lockOutcome instanceof Outcome.Done lock)) {
                return false;
            }
            try {
                // Check again, because an operation may have changed the server before the lock was taken.
                decision = probeAndDecide(gateway, otherServers);
                return decision == Decision.MAKE_WRITABLE ? makeWritable(lock.id()) : decision == Decision.OBSOLETE;
            } finally {
                // No need to wait: if the unlock is never committed, the lock expires.
                var _ = services.log().propose(new MetadataChange.UnlockServers(new TreeSet<>(List.of(lock.id()))));
            }
        }
    }

    private Decision probeAndDecide(ServerGateway gateway, List<Instance> otherServers) throws ServerException {
        boolean isSetByOther = gateway.wasReadOnlySetByAnotherAccount();
        Decision decision =
                isSetByOther ? Decision.OBSOLETE : IsolationRules.decision(repair, gateway.probe(), otherServers);
        if (decision == Decision.OBSOLETE) {
            LOG.warn(
                    "{} {} after the isolation, so read_only is left unchanged; run set-writeable if the server is still the primary",
                    key,
                    isSetByOther ? "was set read-only by another account" : "or its cluster changed");
        }
        return decision;
    }

    private boolean makeWritable(long lockId) {
        List<Step> steps = new ArrayList<>();
        if (repair.fence().hadSemiSync()) {
            steps.add(new Step.SetSemiSync(key, Step.SetSemiSync.Side.SOURCE, true));
        }
        steps.add(new Step.SetReadOnly(key, /* readOnly= */ false, /* superReadOnly= */ false, REPLY_TIMEOUT));
        Plan plan = Plan.of("End the isolation fence", new ServerSteps(key, ServerSteps.FailurePolicy.ABORT, steps));
        StepGuard guard =
                () -> Verdict.refusedIf(!mayChangeServer(lockId), "its lock has ended, or a recovery has begun");
        WriteGate gate = WriteGate.of(services.log()::state, Readings.ofProbes(repair.cluster()));
        try (ServerWriters writers = services.writers(WriteClaim.Kind.OPERATION, IsolationFence.TAG, lease, guard)) {
            PlanReport report =
                    new PlanExecutor(writers, services.tasks()).run(plan, guard, step -> {}, Eraser.NONE, gate);
            report.abortingFailure()
                    .ifPresentOrElse(
                            failure -> LOG.warn(
                                    "Failed to make {} writable after its isolation; retrying: {}",
                                    key,
                                    failure.describeState()),
                            () -> LOG.warn(
                                    "Made {} writable again: its data center is reachable and no failover replaced it",
                                    key));
            return report.ranToCompletion();
        }
    }

    private boolean mayChangeServer(long lockId) {
        ReplicatedState state = services.state();
        Maintenance lock = state.metadata().maintenances().get(key);
        return lock != null
                && lock.id() == lockId
                && lock.isActiveAt(services.now())
                && !IsolationRules.mayHaveBeenReplaced(state, key, repair.cluster())
                && lease.allows();
    }

    private Optional<Instance> probe(InstanceKey server) {
        try (ServerGateway gateway = services.gateways().withTimeout(server, REPLY_TIMEOUT)) {
            return Optional.of(gateway.probe());
        } catch (ServerException unreachable) {
            return Optional.empty();
        }
    }
}
