package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.move.Compatibility;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.act.recovery.plan.converge.NextAction;
import io.quorate.control.act.recovery.plan.converge.PrimaryWrites;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.Topology;
import io.quorate.model.intent.WritesIntent;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Decides when the leader asks {@link PrimaryWrites} about a {@link WritesIntent}, and when that intent ends. */
final class PrimaryWritesRule {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** A server that resumes can answer a probe before it runs the statement that the recovery gave up on. */
    private static final Duration LATE_STATEMENT_PERIOD = Duration.ofSeconds(2);

    /** Limited, because each resumption runs hooks. */
    private static final int MAX_RESUMPTIONS = 3;

    private final ServerFacts facts;
    private final WritesIntent intent;
    private final InstanceKey primary;
    private final List<RecoveryRecord> attempts;
    private final ServerRepair removeTag;

    private PrimaryWritesRule(ServerFacts facts, WritesIntent intent) {
        this.facts = facts;
        this.intent = intent;
        this.primary = intent.primary();
        this.attempts = intent.attempts();
        this.removeTag = facts.removal(WritesToRestore.class);
    }

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.state().writesOf(facts.key()).flatMap(intent -> new PrimaryWritesRule(facts, intent).nextRepair());
    }

    private Optional<ServerRepair> nextRepair() {
        if (Claims.recoveryOn(facts.state(), primary).isPresent()) {
            return Optional.empty();
        }
        if (attempts.isEmpty() || isSuperseded() || (isGivenUp() && !isTargetInDoubt())) {
            return Optional.of(removeTag);
        }
        Instance server = probedSinceLastAttempt(primary).orElse(null);
        if (server == null) {
            return Optional.empty();
        }
        boolean hasRestarted = Restarts.mayHaveStartedAfter(
                facts.latestValidObservation().orElseThrow(), intent.writes().since());
        boolean isLeftToRestartRules = hasRestarted && !mayCompleteFailover() && !isTargetWritable();
        if (isLeftToRestartRules && !isTargetInDoubt()) {
            return Optional.of(removeTag);
        }
        if (server.isReplica() || !server.isReadOnly()) {
            return Optional.of(
                    new ServerRepair.AfterGracePeriod(intent.writes().toString(), LATE_STATEMENT_PERIOD, removeTag));
        }
        if (isLeftToRestartRules
                || isGivenUp()
                || facts.areRecoveriesDisabled()
                || !isAvailable(primary)
                || !intent.possibleWriters().stream().allMatch(this::isAvailable)) {
            return Optional.empty();
        }
        return converge();
    }

    /** A restarted primary is not reopened here, but its fenced candidate may prove to have taken writes. */
    private boolean mayCompleteFailover() {
        return intent.takeoverTargets().isEmpty() && !intent.possibleWriters().isEmpty() && mayResumeFailover();
    }

    private boolean isTargetWritable() {
        return intent.takeoverTargets().stream()
                .flatMap(target -> probedSinceLastAttempt(target).stream())
                .anyMatch(target -> !target.isReadOnly());
    }

    private Optional<ServerRepair> converge() {
        Topology servers = Compatibility.merge(ClusterScope.clustersOf(intent.servers(), facts.clusters()::topologyOf));
        PlanContext planContext =
                new PlanContext(servers, facts.policy(servers).otherFailures().operationPolicy(), facts.now());
        NextAction action = new PrimaryWrites(intent, planContext).next();
        if (action instanceof NextAction.Run) {
            return Optional.of(reopen());
        }
        if (action instanceof NextAction.Resume resume && (resume.recovery().isPlanned() || mayResumeFailover())) {
            return Optional.of(new ServerRepair.ResumeRecovery(resume.recovery(), RETRY_DELAY));
        }
        return Optional.empty();
    }

    /** The candidate's fence shows that no operator has decided about it. */
    private boolean mayResumeFailover() {
        return intent.possibleWriters().stream().allMatch(facts.statuses()::isFenced)
                && attempts.stream().filter(attempt -> !attempt.wasAbandoned()).count() <= MAX_RESUMPTIONS;
    }

    private boolean isSuperseded() {
        return facts.statuses().isFenced(primary)
                || attempts.stream().anyMatch(attempt -> attempt.successor().isPresent());
    }

    private boolean isGivenUp() {
        long takeovers = attempts.stream()
                .filter(attempt -> attempt.isPlanned() && !attempt.wasAbandoned())
                .count();
        return takeovers > MAX_RESUMPTIONS
                || !facts.now().isBefore(attempts.get(0).ended().orElseThrow().plus(WritesToRestore.TIME_LIMIT));
    }

    /**
     * Whether the target of a takeover has not answered since. The tag then outlasts the time limit, because it keeps
     * {@code RecoverNonWriteableMaster} from making a second server writable.
     */
    private boolean isTargetInDoubt() {
        return intent.takeoverTargets().stream()
                .filter(target -> facts.state().fleet().known().contains(target))
                .anyMatch(target -> probedSinceLastAttempt(target).isEmpty());
    }

    private ServerRepair reopen() {
        Operation operation = new Reopen(intent);
        String message = "Made " + primary + " writable again after a failed promotion in recovery "
                + intent.writes().recoveryId();
        return new ServerRepair.RunOperation(
                operation,
                WritesToRestore.TAG,
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        message,
                        /* logsSuccessAsWarning= */ true,
                        "Cannot " + operation.describe() + " yet",
                        "Failed to " + operation.describe() + "; retrying"),
                Optional.of(new ServerRepair.FinishUndo(primary, intent.writes(), message)));
    }

    private boolean isAvailable(InstanceKey server) {
        return probedSinceLastAttempt(server).isPresent()
                && facts.clusters().topologyOf(server).isPresent()
                && !ServerFacts.isInMaintenance(facts.state(), server, facts.now())
                && !facts.hasDowntimeSince(server, intent.writes().since());
    }

    private Optional<Instance> probedSinceLastAttempt(InstanceKey server) {
        return facts.probedSince(
                server, attempts.get(attempts.size() - 1).ended().orElseThrow());
    }

    /** Plans again, with the servers locked and freshly probed. */
    private record Reopen(WritesIntent intent) implements Operation {

        @Override
        public String name() {
            return new SwitchReadOnly(intent.primary(), /* readOnly= */ false).name();
        }

        @Override
        public String describe() {
            return "make " + intent.primary() + " writable again";
        }

        @Override
        public List<InstanceKey> namedServers() {
            return intent.servers();
        }

        @Override
        public OperationScope scope(Topology knownTopology) {
            return PrimaryWrites.scope(intent, knownTopology);
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            return new PrimaryWrites(intent, planContext).planReopening();
        }
    }
}
