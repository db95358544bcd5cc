package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.log.RecordWriter;
import io.quorate.consensus.statemachine.FormerPrimaries;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.reconcile.plan.FenceEvidence;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.FenceExecutor;
import io.quorate.control.act.recovery.run.FenceExecutor.Failed;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.ServerStatus.Flag;
import io.quorate.model.ServerStatus.State;
import io.quorate.model.Verdict;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether to enforce or end the fence of one server, and records its status. It probes the current primary
 * first, because an operator may have switched roles since the last poll. Blocks the calling thread.
 */
final class StatusAction {

    private static final Logger LOG = LoggerFactory.getLogger(StatusAction.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryServices services;
    private final ServerRepair.FenceRepair repair;
    private final ServerStatus status;
    private final InstanceKey key;
    private final LeaderLease lease;

    private final StatusWriter statusWriter;
    private final Map<InstanceKey, Optional<Instance>> probeResults = new HashMap<>();
    private final FenceEvidence evidence;

    /**
     * @param isUnreachable matches servers that are known to be unreachable; they are not probed, to avoid waiting for
     *     a timeout
     */
    StatusAction(
            RecoveryServices services,
            ServerRepair.FenceRepair repair,
            LeaderLease lease,
            Predicate<InstanceKey> isUnreachable) {
        this.services = services;
        this.repair = repair;
        this.status = repair.status();
        this.key = status.key();
        this.lease = lease;

        this.statusWriter = new StatusWriter(services.log(), services.tasks());
        this.evidence = new FenceEvidence(
                status,
                other -> isUnreachable.test(other)
                        ? Optional.empty()
                        : probeResults.computeIfAbsent(other, server -> probe(services, server)));
    }

    void run(RepairMemory memory) {
        try {
            applyWithRetry();
            memory.isFenceFailureRecorded = false;
        } catch (Failed e) {
            String message = "Failed to change read_only or offline_mode on the fenced server " + key
                    + "; retrying after each probe: " + e.getMessage();
            LOG.warn("{}", message);
            if (!memory.isFenceFailureRecorded) {
                memory.isFenceFailureRecorded = true;
                recordStep(message);
            }
        }
    }

    /** A lost statement must not leave two servers writable until the next probe. */
    void applyWithRetry() throws Failed {
        try {
            apply();
        } catch (Failed e) {
            if (!e.isEffectUnknown) {
                throw e;
            }
            probeResults.clear();
            apply();
        }
    }

    private void apply() throws Failed {
        switch (repair) {
            case ServerRepair.EnforceFence enforce -> enforce(enforce.server(), enforce.wasChangedBySql());
            case ServerRepair.PauseWrites pause -> pauseWrites(pause.server());
            case ServerRepair.ChangeStatus change -> commitStatusChange(change.event(), change.messageSuffix());
            case ServerRepair.RecordRejoin rejoin -> recordRejoin(rejoin.source());
            case ServerRepair.ReleasePrimary _ when isPrimaryAgain() -> releaseAsPrimary();
            case ServerRepair.ReleasePrimary _ -> {}
        }
    }

    private void enforce(Instance server, boolean wasChangedBySql) throws Failed {
        if (status.isUnresolved() && isPrimaryAgain()) {
            releaseAsPrimary();
            return;
        }
        if (status.isUnresolved() && evidence.isAddressReused(server)) {
            release(" is no longer fenced: its address belongs to the primary of another cluster");
            return;
        }
        if (wasChangedBySql && evidence.isPrimaryReadOnly()) {
            // An operator is probably in the middle of a manual switchover. Setting this server read-only would leave
            // the cluster without a writable server.
            return;
        }
        boolean movesEvents = policy().promotion().movesScheduledEvents();
        if (!setReadOnly(EventHandover.disableEventsStep(server).filter(_ -> movesEvents))) {
            return;
        }
        if (!status.isUnresolved()) {
            String message = "The former primary " + key
                    + " restarted writable and was set read-only. Put read_only = ON in its option file";
            LOG.warn("{}", message);
            RepairAudit.record(services, "read-only", key, message);
            return;
        }
        commitStatusChange(
                Event.FENCED,
                (status.state() == State.FENCED ? " became writable again" : " came back writable")
                        + " and was set read-only; it stays fenced until you run rejoin or release-fence");
    }

    /** Returns false if the lease has ended or the status has changed. */
    private boolean setReadOnly(Optional<Step> laterStep) throws Failed {
        StepGuard guard = lease.and(this::checkStatus);
        return services.activity().fences().setReadOnly(services, key, laterStep, claim(), guard);
    }

    /** If this ends between its steps, the server is read-only without the tag, and gets an ordinary fence. */
    private void pauseWrites(Instance server) throws Failed {
        if (!setReadOnly(Optional.empty())) {
            return;
        }
        if (server.uptime().compareTo(WritesToRestore.MIN_UPTIME) < 0) {
            services.tasks().sleep(WritesToRestore.MIN_UPTIME.minus(server.uptime()));
        }
        WritesToRestore tag = new WritesToRestore(
                status.recoveryId(), services.now(), server.semiSync().sourceEnabled());
        if (!isRepairStillValid()) {
            return;
        }
        await(new RecordWriter(services.log()).put(key, tag));
        String message =
                key + " was set read-only until " + status.primary() + " answers, because that server may be writable";
        LOG.warn("{}", message);
        recordStep(message);
    }

    private void recordStep(String message) {
        RecordSteps.Step step = new RecordSteps.Step(services.now(), message);
        await(services.log().propose(new RecordSteps(status.recoveryUid(), List.of(step))));
    }

    private void recordRejoin(InstanceKey source) throws Failed {
        if (status.has(Flag.OFFLINE_MODE) && isRepairStillValid()) {
            try (ServerWriter gateway = services.gateways().forChanges(key, claim(), FenceExecutor.READ_ONLY_TIMEOUT)) {
                gateway.clients().setOfflineMode(false);
            } catch (ServerException e) {
                throw new Failed(String.valueOf(e.getMessage()), e.isChangeUnconfirmed());
            }
        }
        commitStatusChange(Event.REJOINED, " rejoined: it replicates from " + source);
    }

    private void commitStatusChange(Event event, String messageSuffix) {
        if (!isRepairStillValid()) {
            return;
        }
        if (!messageSuffix.isEmpty()) {
            LOG.info("{}{}", key, messageSuffix);
        }
        await(statusWriter.commit(status, event, messageSuffix.isEmpty() ? "" : key + messageSuffix));
    }

    private void releaseAsPrimary() {
        release(" is the primary again: the topology was rebuilt manually");
    }

    /** Ends the fence, and also the downtime that the recovery set. */
    private void release(String messageSuffix) {
        if (isRepairStillValid()) {
            LOG.info("{}{}", key, messageSuffix);
            await(statusWriter.returnToService(status, Event.RELEASED, key + messageSuffix));
        }
    }

    private void await(CompletionStage<Outcome> pendingCommit) {
        try {
            services.tasks().await(pendingCommit);
        } catch (RuntimeException e) {
            LOG.warn("Failed to store the status of {}; retrying after its next probe: {}", key, e.toString());
        }
    }

    private boolean isPrimaryAgain() {
        return evidence.isPrimaryAgain(services.state(), policy().promotion().appliesMySqlPromotion());
    }

    private RecoveryPolicy policy() {
        return services.policies().of(status.primary().toString()).recovery();
    }

    private WriteClaim claim() {
        return new WriteClaim(WriteClaim.Kind.FENCE, status.recoveryUid(), lease, this::checkStatus);
    }

    private Verdict checkStatus() {
        return Verdict.refusedIf(!isStatusUnchanged(), "its status has changed");
    }

    private boolean isRepairStillValid() {
        return lease.allows() && isStatusUnchanged();
    }

    private boolean isStatusUnchanged() {
        ReplicatedState state = services.state();
        return state.serverStatuses().of(key).equals(Optional.of(status))
                || FormerPrimaries.statusOf(state, key).equals(Optional.of(status));
    }

    static Optional<Instance> probe(RecoveryServices services, InstanceKey server) {
        try (ServerGateway gateway = services.gateways().withTimeout(server, PROBE_TIMEOUT)) {
            return Optional.of(gateway.probe());
        } catch (ServerException e) {
            LOG.debug("Probe of {} failed while checking a fence: {}", server, e.getMessage());
            return Optional.empty();
        }
    }
}
