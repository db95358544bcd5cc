package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.FormerPrimaries;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.converge.Convergence;
import io.quorate.control.act.recovery.plan.converge.ConvergenceInput;
import io.quorate.control.act.recovery.plan.converge.NextAction;
import io.quorate.control.act.recovery.plan.converge.NextAction.Done;
import io.quorate.control.act.recovery.plan.converge.NextAction.Run;
import io.quorate.control.act.recovery.plan.converge.NextAction.Wait;
import io.quorate.control.act.recovery.plan.converge.PromotionPoint;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Blockage;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.PromotionRule;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads one server, runs the steps that {@link Convergence} asks for, and repeats that until no step is left. Recoveries
 * and the reconciler both use it. Blocks the calling thread.
 *
 * @param isUnreachable matches the other servers that are not worth a probe
 * @param errantGtids see {@link ConvergenceInput.OtherServers#errantGtids}
 * @param executor runs a plan under the caller's claim
 */
public record ConvergenceLoop(
        RecoveryServices services,
        ServerGateways gateways,
        RecoveryPolicy policy,
        boolean isInRecovery,
        Predicate<InstanceKey> isUnreachable,
        Function<InstanceKey, Optional<GtidSet>> errantGtids,
        Function<Plan, PlanReport> executor) {

    private static final Duration REPLY_TIMEOUT_IN_RECOVERY = Duration.ofSeconds(2);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

    /** Enough for the settings, the I/O thread, the source and a check of the result. */
    private static final int MAX_ROUNDS = 4;

    /**
     * Never returns {@link Run}.
     *
     * @param wasStarted whether an earlier attempt has run steps on the server
     * @param intent the intent for the freshly probed server
     * @throws ServerException if the server cannot be read
     */
    public NextAction run(InstanceKey key, boolean wasStarted, Function<Instance, ClusterIntent> intent)
            throws ServerException {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            NextAction action = decide(key, wasStarted || round > 0, intent);
            if (!(action instanceof Run run)) {
                return action;
            }
            Optional<ServerStepsReport> failure = executor.apply(run.plan()).abortingFailure();
            if (failure.isPresent()) {
                // A thread that has stopped with an error shows only in a new probe.
                boolean hasStarted = failure.get()
                        .failure()
                        .filter(step -> step.step() instanceof Step.AwaitReplicating)
                        .isPresent();
                return hasStarted
                                && decide(key, /* wasStarted= */ true, intent)
                                        instanceof NextAction.NeedsOperator needed
                        ? needed
                        : new Wait(failure.get().describeState());
            }
            if (run.isLast()) {
                return new Done();
            }
        }
        return new Wait("its steps have no lasting effect");
    }

    private NextAction decide(InstanceKey key, boolean wasStarted, Function<Instance, ClusterIntent> intentFor)
            throws ServerException {
        Optional<Blockage> blockage;
        Instance server;
        try (ServerGateway gateway = connect(key)) {
            // The probe comes last, so that it shows the effect of a statement that ends between these calls.
            boolean isSettled = gateway.isSettled();
            blockage = gateway.clients().findBlockage(/* hasBacklog= */ true);
            server = gateway.probe();
            if (!isSettled) {
                return new Wait("an earlier statement is still running");
            }
        }
        ClusterIntent intent = intentFor.apply(server);
        ServerIntent entry = intent.server(key).orElseThrow();
        Readings others = new Readings(this, entry.recoveryUid(), new HashMap<>());
        if (ClusterScope.isMultiSource(server) && !isInRecovery) {
            Set<InstanceKey> sources = entry.knownSources();
            sources.addAll(others.formerReplicas());
            server = ClusterScope.of(
                            sources,
                            entry.wantedSource().flatMap(others::probe).stream().toList())
                    .view(server);
        }
        return Convergence.next(
                new ConvergenceInput(intent, server, blockage, others, policy, isInRecovery, wasStarted));
    }

    private ServerGateway connect(InstanceKey key) {
        return gateways.withTimeout(key, isInRecovery ? REPLY_TIMEOUT_IN_RECOVERY : REPLY_TIMEOUT);
    }

    /** Probes each server at most once for a decision. */
    private record Readings(ConvergenceLoop loop, String recoveryUid, Map<InstanceKey, Optional<Instance>> probes)
            implements ConvergenceInput.OtherServers {

        @Override
        public Optional<Instance> probe(InstanceKey key) {
            return probes.computeIfAbsent(
                    key, other -> loop.isUnreachable.test(other) ? Optional.empty() : read(other));
        }

        private Optional<Instance> read(InstanceKey key) {
            try (ServerGateway gateway = loop.connect(key)) {
                return Optional.of(gateway.probe());
            } catch (ServerException unreachable) {
                return Optional.empty();
            }
        }

        @Override
        public Optional<Instance> lastKnown(InstanceKey key) {
            return Optional.ofNullable(state().fleet().lastKnown().get(key)).map(LastKnownServer::toInstance);
        }

        @Override
        public boolean isFenced(InstanceKey key) {
            return state().serverStatuses().isFenced(key);
        }

        @Override
        public boolean hasRestartedSinceRecovery(Instance server) {
            Instant latestStart = loop.services.now().minus(server.uptime()).plusSeconds(1);
            return state().recoveries()
                    .recovery(recoveryUid)
                    .filter(recovery -> latestStart.isAfter(recovery.startedAt()))
                    .isPresent();
        }

        @Override
        public Optional<Acknowledgers> acknowledgersOf(InstanceKey primary) {
            return state().recordOf(primary).get(Acknowledgers.class);
        }

        @Override
        public Optional<PromotionRule> registeredRule(InstanceKey key) {
            return state().annotationsIn(key.toString()).apply(key).registeredRule();
        }

        @Override
        public boolean isFormerPrimary(InstanceKey key) {
            return FormerPrimaries.statusOf(state(), key).isPresent();
        }

        @Override
        public List<InstanceKey> formerReplicas() {
            return state().recoveries()
                    .recovery(recoveryUid)
                    .map(recovery -> recovery.failure().replicas())
                    .orElse(List.of());
        }

        @Override
        public boolean wasCandidate(InstanceKey key) {
            RecoveryHistory history = state().recoveries();
            return history.recovery(recoveryUid).stream()
                    .flatMap(recovery -> history.attemptsUpTo(recovery).stream())
                    .flatMap(attempt -> attempt.intent().stream())
                    .anyMatch(chosen -> chosen.successor().equals(Optional.of(key)));
        }

        @Override
        public Optional<PromotionPoint> promotionPoint() {
            return Optional.ofNullable(
                    loop.services.activity().promotionPoints().get(recoveryUid));
        }

        @Override
        public Optional<GtidSet> errantGtids(InstanceKey replica) {
            return loop.errantGtids.apply(replica);
        }

        private ReplicatedState state() {
            return loop.services.state();
        }
    }
}
