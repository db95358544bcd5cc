package io.quorate.control.act.recovery.run.semisync;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.executor.SuperReadOnlyJournal;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.TopologyProbe;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncGoal;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncPlanner;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncStep;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the steps of the {@link SemiSyncPlanner} for one goal, with new probes after each change. Blocks the
 * calling thread. Each instance is used once.
 *
 * <p>Each change of a server follows this order: commit the weaker record, check the owner's guard, send the statement.
 * A failover that starts after that check therefore reads the weaker record, and need not wait for a repair.
 */
public final class SemiSyncExecutor {

    private static final Logger LOG = LoggerFactory.getLogger(SemiSyncExecutor.class);
    private static final String AUDIT_TYPE = "durability";
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration GUARD_INTERVAL = Duration.ofMillis(200);

    /** A replica that has received a position within this time counts as caught up. */
    private static final Duration PROBE_GAP = Duration.ofMillis(500);

    /**
     * The repair or recovery for which the steps run.
     *
     * @param guard ends the whole work
     * @param mayChange keeps the work from changing one server
     * @param timeline receives a line for each statement and each failure
     * @param probeNow receives the servers whose published state is outdated
     */
    public record Owner(
            WriteClaim.Kind kind,
            String name,
            StepGuard lease,
            StepGuard guard,
            Function<InstanceKey, Verdict> mayChange,
            Consumer<String> timeline,
            Consumer<Set<InstanceKey>> probeNow) {}

    /** @param topology the last probes */
    public record Outcome(
            Topology topology, Set<InstanceKey> changedServers, List<String> failures, Verdict mayContinue) {}

    private final RecoveryServices services;
    private final SemiSyncSchedule schedule;
    private final Owner owner;
    private final InstanceKey source;
    private final ServerWriters writers;
    private final Set<List<Object>> madeChanges = new HashSet<>();
    private final Set<InstanceKey> changedServers = new TreeSet<>();
    private final List<String> failures = new ArrayList<>();
    private Topology topology;
    private Verdict guardVerdict = Verdict.allowed();
    private volatile StepGuard stepGuard = StepGuard.ALLOW_ALL;

    public SemiSyncExecutor(
            RecoveryServices services, SemiSyncSchedule schedule, Owner owner, InstanceKey source, Topology topology) {
        this.services = services;
        this.schedule = schedule;
        this.owner = owner;
        this.source = source;
        this.topology = topology;
        this.writers = services.writers(owner.kind(), owner.name(), owner.lease(), () -> stepGuard.check());
    }

    /** Whether the known probes call for a step. Contacts no server. */
    public boolean hasWork(SemiSyncGoal goal) {
        return nextStep(goal, Optional.empty()).isPresent();
    }

    /**
     * Ends when the planner has no further step, or the guard rejects the work.
     *
     * @param goalOf receives the first probes
     */
    public Outcome run(Function<Topology, SemiSyncGoal> goalOf) {
        try (writers) {
            probe();
            converge(goalOf.apply(topology));
        } finally {
            if (!changedServers.isEmpty()) {
                publish(changedServers);
            }
        }
        return new Outcome(topology, changedServers, failures, guardVerdict);
    }

    private void converge(SemiSyncGoal goal) {
        Optional<Topology> earlier = Optional.empty();
        boolean mayContinue = true;
        while (mayContinue && isAllowed()) {
            switch (nextStep(goal, earlier).orElse(null)) {
                case null -> mayContinue = false;
                case SemiSyncStep.StoreRecord step ->
                    mayContinue = madeChanges.add(List.of(step)) && store(step.acknowledgers());
                case SemiSyncStep.RemoveRecord(InstanceKey server, Acknowledgers record) ->
                    mayContinue = services.commit(new RecordChange.RemoveEntry(server, record))
                            .isDone();
                case SemiSyncStep.StoreRole(PrimaryRole role) ->
                    mayContinue = services.commit(
                                    RecordChange.put(topology.member(source).orElseThrow(), role))
                            .isDone();
                case SemiSyncStep.ProbeAgain _ -> {
                    earlier = Optional.of(topology);
                    services.tasks().sleep(PROBE_GAP);
                    probe();
                }
                case SemiSyncStep.Disconnect(Instance replica, String reason) -> {
                    disconnect(replica, reason);
                    earlier = Optional.empty();
                    probe();
                }
                case SemiSyncStep.ServerChange change -> {
                    attempt(change, /* needsOperator= */ goal instanceof SemiSyncGoal.Unblocked);
                    publish(Set.of(change.server()));
                    earlier = Optional.empty();
                    probe();
                }
            }
        }
    }

    /** A rejection is final, because probes are skipped after it. */
    private boolean isAllowed() {
        guardVerdict = guardVerdict.and(() -> owner.guard().awaitDecision(services.tasks()));
        return guardVerdict.isAllowed();
    }

    /** Probes the reachable servers. The source comes last, so that no replica appears to be ahead of it. */
    private void probe() {
        TopologyProbe probe = new TopologyProbe(writers.readers(), services.tasks(), PROBE_TIMEOUT);
        for (boolean isSource : List.of(false, true)) {
            List<InstanceKey> keys = topology.members().stream()
                    .filter(server -> server.isLastCheckValid() && server.key().equals(source) == isSource)
                    .map(Member::key)
                    .toList();
            // A failover may be waiting for this work to end.
            topology = isAllowed() ? probe.refresh(topology, keys) : topology;
        }
    }

    /** Findings and failovers compare the record with the published probes, and with the source's number of clients. */
    private void publish(Set<InstanceKey> servers) {
        Set<InstanceKey> keys = new TreeSet<>(servers);
        keys.add(source);
        owner.probeNow().accept(keys);
    }

    private Optional<SemiSyncStep> nextStep(SemiSyncGoal goal, Optional<Topology> earlier) {
        Instant now = services.now();
        Set<InstanceKey> postponed = schedule.postponedServers(now);
        topology = topology.with(
                topology.members().stream().map(Member::observation).toList(),
                services.state().annotationsIn(topology.name()));
        return SemiSyncPlanner.nextStep(
                goal,
                new SemiSyncPlanner.Input(
                        topology,
                        earlier,
                        server -> !postponed.contains(server)
                                && owner.mayChange().apply(server).isAllowed(),
                        schedule.recentDisconnects(now),
                        now));
    }

    private void attempt(SemiSyncStep.ServerChange change, boolean needsOperator) {
        InstanceKey server = change.server();
        if (!madeChanges.add(
                List.of(server, change.steps().stream().map(Step::describe).toList()))) {
            postpone(server, "the setting did not take effect");
            return;
        }
        // Commit even an unchanged record. An earlier proposal with an unknown outcome is then decided, and cannot
        // replace the record after the server has changed.
        if (!change.recordFirst().map(this::store).orElse(true)) {
            postpone(server, "the acknowledging replicas could not be stored");
            return;
        }
        ReplicationChannel channel = change.channelToReconnect().orElse(null);
        try {
            if (channel != null) {
                writers.to(server).requireRestartable(channel.name());
            }
            if (!execute(change.steps(), failure -> postpone(server, failure))) {
                return;
            }
            if (!change.message().isEmpty()) {
                report(server, change.message(), /* isWarning= */ needsOperator);
            }
            if (channel != null) {
                reconnect(server, channel);
            }
        } catch (ServerException e) {
            postpone(server, String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether all steps ran. A rejection by the guard is no failure. */
    private boolean execute(List<Step> steps, Consumer<String> onFailure) {
        InstanceKey server = steps.getFirst().key();
        changedServers.add(server);
        stepGuard = owner.guard().and(() -> owner.mayChange().apply(server));
        PlanReport report = new PlanExecutor(
                        writers, services.tasks(), new SuperReadOnlyJournal(services.log(), services.tasks()))
                .run(
                        Plan.of("Maintain semi-sync", new ServerSteps(server, ServerSteps.FailurePolicy.ABORT, steps)),
                        stepGuard,
                        step -> owner.timeline().accept(step.describe()));
        if (report.mayContinue().isAllowed()) {
            report.abortingFailure().map(ServerStepsReport::describeState).ifPresent(onFailure);
        }
        return report.ranToCompletion();
    }

    /** A forced reconnect is finished by the next leader if this node fails while the I/O thread is stopped. */
    private void reconnect(InstanceKey replica, ReplicationChannel channel) throws ServerException {
        CompletableFuture<ForcedReconnect> result = new CompletableFuture<>();
        if (!stepGuard.allows() || !services.activity().reconnector().start(replica, channel, result::complete)) {
            return;
        }
        owner.timeline().accept(replica + ": restart the I/O thread");
        Deadline deadline = services.tasks().deadline(RECONNECT_TIMEOUT);
        while (!services.tasks().waitFor(result, GUARD_INTERVAL)) {
            if (deadline.isExpired() || !isAllowed()) {
                return;
            }
        }
        // A replica with an outdated password was still connected until this restart.
        if (services.tasks().await(result).result() == ForcedReconnect.Result.INCONCLUSIVE
                && writers.to(replica)
                        .readStatus()
                        .channel(channel.name())
                        .filter(found -> found.isDenied() && found.sqlThread().isRunning())
                        .isPresent()) {
            execute(
                    List.of(new Step.AwaitReplicating(replica, channel.name(), RECONNECT_TIMEOUT)),
                    failure -> postpone(replica, failure));
        }
    }

    /** Only the first of a series of failures is audited. */
    private void postpone(InstanceKey server, String reason) {
        Duration delay = schedule.postpone(server, services.now());
        String failure = "cannot set up semi-sync on " + server + ": " + reason;
        LOG.warn("Failed to set up semi-sync on {}; retrying in {} s: {}", server, delay.toSeconds(), reason);
        failures.add(failure);
        owner.timeline().accept(failure);
        if (delay.equals(SemiSyncSchedule.FIRST_RETRY_DELAY)) {
            audit(server, "failed: " + failure);
        }
    }

    /** A failure does not postpone the primary's other changes, on which commits can depend. */
    private void disconnect(Instance replica, String reason) {
        schedule.recordDisconnect(replica.key(), services.now());
        if (execute(
                List.of(new ClientStep.DisconnectReplica(source, replica)),
                failure -> audit(source, "failed: " + failure))) {
            String message = "Disconnected " + replica.key() + " from " + source + ", because " + reason;
            report(replica.key(), message, /* isWarning= */ true);
        }
    }

    private void report(InstanceKey server, String message, boolean isWarning) {
        if (isWarning) {
            LOG.warn("{}", message);
        } else {
            LOG.info("{}", message);
        }
        audit(server, message);
    }

    private void audit(InstanceKey server, String message) {
        services.audit().record(AUDIT_TYPE, Optional.of(server), /* requester= */ "", message);
    }

    private boolean store(Acknowledgers record) {
        Member seen = topology.member(source).orElseThrow();
        Acknowledgers before = Acknowledgers.of(seen).orElse(Acknowledgers.NONE);
        boolean isStored = services.commit(RecordChange.put(seen, record)).isDone();
        if (isStored) {
            changedServers.add(source);
            if (before.count() != record.count() || !before.servers().equals(record.servers())) {
                report(source, describe(before, record), record.count() < before.count());
            }
        }
        return isStored;
    }

    private String describe(Acknowledgers before, Acknowledgers after) {
        String servers = after.servers().stream().map(InstanceKey::toString).collect(Collectors.joining(", "));
        if (after.isGuaranteed()) {
            return "Every acknowledged commit of " + source + " is on at least " + after.count() + " of " + servers;
        }
        return before.isGuaranteed()
                ? "Commits of " + source + " are no longer guaranteed to survive a failover"
                : "Chose " + servers + " to acknowledge the commits of " + source;
    }
}
