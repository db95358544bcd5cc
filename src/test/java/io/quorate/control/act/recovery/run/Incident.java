package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withPrimaryFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.diagnose.policy.ClusterPolicyFixtures.withRecovery;

import io.quorate.adapters.hooks.HookContext;
import io.quorate.adapters.hooks.HookEvent;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookRunner;
import io.quorate.adapters.hooks.HookSettings;
import io.quorate.adapters.hooks.HookSettingsFixtures;
import io.quorate.adapters.hooks.HookValues;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.audit.Audit;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.control.RecoveryRunner;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.ClusterFilter;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs a recovery on fake servers built from a topology in text form. By default, the first server has failed. */
public final class Incident {

    public static final String UID = "uid-1";
    private static final String HOOK_SET = "billing";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    public final FakeServers servers;
    public final FakeLog log = new FakeLog("n1", 7);
    public final Map<HookPoint, HookContext> hookContexts = Collections.synchronizedMap(new EnumMap<>(HookPoint.class));
    public final List<HookPoint> hookPointsRun = Collections.synchronizedList(new ArrayList<>());
    /** An action to run at each hook point, just before the hooks. */
    public final Map<HookPoint, Runnable> hookPointActions = new EnumMap<>(HookPoint.class);

    public RecoveryPolicy policy =
            withScope(RecoveryPolicy.DEFAULT, withPrimaryFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL));
    HookSettings hooks = HookSettingsFixtures.noHooks();
    public String clusterDomain = "";
    String alias = "orders";
    /** The reason why other nodes dispute the failure; empty if they do not. */
    volatile Verdict votes = Verdict.allowed();

    private final RecoveryActivity activity = new RecoveryActivity((phase, duration) -> {});
    private final ExecutorService executor;
    private final Topology topology;
    private volatile Optional<RecoveryRunner> runner = Optional.empty();
    private CompletionStage<RecoveryOutcome> outcome = new CompletableFuture<>();
    private InstanceKey failedServer;
    private String diagnosisCode = "DeadMaster";
    private RecoveryKind kind = RecoveryKind.PRIMARY;

    public Incident(ExecutorService executor, String topologyText) {
        this.executor = executor;
        this.topology = Topologies.parse(topologyText);
        this.failedServer = InstanceKey.parse(topology.name()).orElseThrow();
        this.servers = FakeServers.of(topology);
    }

    /** Replaces all hooks with this one command. */
    public Incident withHook(HookPoint point, String command, Duration timeout) {
        hooks = HookSettings.of(Map.of(point, List.of(command)), "bash", timeout, Set.of());
        return this;
    }

    /** Replaces the default failure, which is {@code DeadMaster} of the first server. */
    Incident withFailure(RecoveryKind recoveryKind, String code, String server) {
        kind = recoveryKind;
        diagnosisCode = code;
        failedServer = Topologies.key(server);
        return this;
    }

    public FailureSummary failure() {
        List<InstanceKey> replicas =
                topology.replicasOf(failedServer).stream().map(Member::key).toList();
        return new FailureSummary(
                failedServer,
                diagnosisCode,
                "the primary does not answer",
                List.of(failedServer + " refused the connection"),
                topology.name(),
                alias,
                clusterDomain,
                kind == RecoveryKind.PRIMARY,
                kind == RecoveryKind.CO_PRIMARY,
                replicas,
                "");
    }

    public RecoveryRequest automaticRequest() {
        return RecoveryRequest.automatic(UID, failure(), Optional.of(kind), topology);
    }

    public RecoveryRequest forcedRequest(Optional<String> candidate) {
        return RecoveryRequest.forced(
                UID, failure(), kind, topology, candidate.map(Topologies::key), /* skipsHooks= */ false);
    }

    public RecoveryOutcome recover() {
        return recover(automaticRequest());
    }

    public RecoveryOutcome recover(RecoveryRequest request) {
        start(request);
        return await();
    }

    public RecoveryOutcome await() {
        return outcome.toCompletableFuture()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    public void start(RecoveryRequest request) {
        runner = Optional.of(runnerOf(services()));
        outcome = runner().start(request);
    }

    /** The runner of the recovery that was started last. */
    public RecoveryRunner runner() {
        return runner.orElseThrow();
    }

    /** A runner for every kind of recovery except takeovers. */
    public static RecoveryRunner runnerOf(RecoveryServices services) {
        return new RecoveryRunner(services, context -> {
            throw new AssertionError("no takeover is expected");
        });
    }

    public RecoveryServices services() {
        HookRunner hookRunner = HookRunner.of(hooks);
        RecoveryServices.Hooks recordingHooks = (point, values, listener) -> {
            if (values instanceof HookContext context) {
                hookContexts.put(point, context);
            }
            hookPointsRun.add(point);
            hookPointActions.getOrDefault(point, () -> {}).run();
            return hookRunner.run(point, values, listener);
        };
        return new RecoveryServices(
                "n1",
                log,
                servers,
                new NamedSetHooks(recordingHooks),
                PoliciesFixtures.uniform(
                        withRecovery(ConfiguredPolicy.DEFAULT.forCluster(Map.of("hookSet", HOOK_SET)), policy)),
                "mysql/master",
                new ThreadTasks(executor, InstantSource.system()),
                executor,
                activity,
                failure -> votes,
                Audit.NONE);
    }

    /** Hooks that belong to one named hook set. Running them without selecting that set fails the test. */
    private record NamedSetHooks(RecoveryServices.Hooks delegate) implements RecoveryServices.Hooks {

        @Override
        public HookResult run(HookPoint point, HookValues values, Consumer<HookEvent> listener) {
            throw new AssertionError(point + " did not use the hook set that the policy names");
        }

        @Override
        public RecoveryServices.Hooks forHookSet(String name) {
            return name.equals(HOOK_SET) ? delegate : this;
        }
    }

    /** The result of a completed recovery. Fails the test for any other outcome. */
    public static RecoveryRecord.Result result(RecoveryOutcome recoveryOutcome) {
        if (recoveryOutcome instanceof RecoveryOutcome.Completed completed) {
            return completed.result();
        }
        throw new AssertionError("the recovery did not complete: " + recoveryOutcome);
    }

    public RecoveryRecord record() {
        return log.state().recoveries().recovery(UID).orElseThrow();
    }

    public List<String> timeline() {
        return log.steps(UID);
    }
}
