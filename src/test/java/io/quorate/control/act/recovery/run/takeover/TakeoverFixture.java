package io.quorate.control.act.recovery.run.takeover;

import io.quorate.adapters.hooks.HookContext;
import io.quorate.adapters.hooks.HookRunner;
import io.quorate.adapters.hooks.HookSettings;
import io.quorate.adapters.hooks.HookSettingsFixtures;
import io.quorate.base.concurrent.Tasks;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.audit.Audit;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.takeover.TakeoverCommand;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.plan.takeover.TakeoverRequest;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.control.RecoveryRunner;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.InstanceKey;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A healthy cluster of fake servers, with the services that a takeover needs. */
final class TakeoverFixture {

    static final String CLUSTER_DOMAIN = "orders.example";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    final FakeServers servers;
    final FakeLog log = new FakeLog("n1", 7);
    final Topology topology;
    final List<HookPoint> hookPointsRun = Collections.synchronizedList(new ArrayList<>());
    final Map<HookPoint, HookContext> hookContexts = Collections.synchronizedMap(new EnumMap<>(HookPoint.class));
    /** An action to run at each hook point, just before the hooks. */
    final Map<HookPoint, Runnable> actionsBeforeHook = new EnumMap<>(HookPoint.class);

    HookSettings hookSettings = HookSettingsFixtures.noHooks();
    RecoveryPolicy recoveryPolicy = RecoveryPolicy.DEFAULT;
    Duration takeoverWindow = Duration.ofSeconds(2);
    OperationPolicy operationPolicy = TakeoverPolicy.DEFAULT.operations();
    Tasks tasks;
    private final ExecutorService executor;
    private final RecoveryActivity activity = new RecoveryActivity((phase, duration) -> {});
    private @Nullable RecoveryRunner runner;

    TakeoverFixture(ExecutorService executor, String topologyText) {
        this.executor = executor;
        this.tasks = new ThreadTasks(executor, InstantSource.system());
        this.topology = Topologies.parse(topologyText, InstantSource.system().instant());
        this.servers = FakeServers.of(topology);
    }

    void setHook(HookPoint point, String command) {
        hookSettings = HookSettings.of(Map.of(point, List.of(command)), "bash", Duration.ofSeconds(10), Set.of());
    }

    TakeoverPolicy policy() {
        return new TakeoverPolicy(recoveryPolicy, operationPolicy, takeoverWindow);
    }

    /** Created on first use, with the hooks and policies that are set by then. */
    RecoveryRunner runner() {
        if (runner == null) {
            runner = new RecoveryRunner(services(), TakeoverConvergence.factory(this::policy, key -> Optional.empty()));
        }
        return runner;
    }

    private RecoveryOutcome callService(Function<TakeoverService, RecoveryOutcome> command) {
        TakeoverService service = new TakeoverService(
                services(), runner(), this::policy, key -> CompletableFuture.completedFuture(Optional.empty()));
        return CompletableFuture.supplyAsync(() -> command.apply(service), executor)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    RecoveryOutcome switchTo(String target) {
        return runTakeover(
                new TakeoverRequest(
                        Optional.of(Topologies.key(target)),
                        /* mayChooseTarget= */ false,
                        /* startsOldPrimary= */ true),
                /* isDryRun= */ false);
    }

    RecoveryOutcome runTakeover(TakeoverRequest request, boolean isDryRun) {
        return callService(service -> service.takeOver(
                new TakeoverCommand.Graceful(topology, "orders", CLUSTER_DOMAIN, request, isDryRun, Optional.empty())));
    }

    RecoveryOutcome forceFailover(String command, Optional<String> designatedSuccessor, boolean isDryRun) {
        return forceFailover(command, designatedSuccessor, isDryRun, Optional.empty());
    }

    RecoveryOutcome forceFailover(
            String command, Optional<String> designatedSuccessor, boolean isDryRun, Optional<String> planId) {
        return callService(service -> service.force(new TakeoverCommand.Forced(
                topology,
                "orders",
                CLUSTER_DOMAIN,
                designatedSuccessor.map(Topologies::key),
                command,
                isDryRun,
                planId)));
    }

    private RecoveryServices services() {
        HookRunner hookRunner = HookRunner.of(hookSettings);
        return new RecoveryServices(
                "n1",
                log,
                servers,
                (point, values, listener) -> {
                    if (values instanceof HookContext context) {
                        hookContexts.put(point, context);
                    }
                    hookPointsRun.add(point);
                    actionsBeforeHook.getOrDefault(point, () -> {}).run();
                    return hookRunner.run(point, values, listener);
                },
                PoliciesFixtures.uniform(recoveryPolicy),
                "mysql/master",
                tasks,
                executor,
                activity,
                failure -> Verdict.allowed(),
                Audit.NONE);
    }

    static RecoveryRecord.Result result(RecoveryOutcome outcome) {
        if (outcome instanceof RecoveryOutcome.Completed completed) {
            return completed.result();
        }
        throw new AssertionError("not completed: " + outcome);
    }

    RecoveryRecord latestRecovery() {
        List<RecoveryRecord> recoveries = log.state().recoveries().recoveries();
        return recoveries.get(recoveries.size() - 1);
    }

    List<String> timeline() {
        return log.steps(latestRecovery().uid());
    }

    Optional<InstanceKey> sourceOf(String name) {
        return servers.server(name).source();
    }
}
