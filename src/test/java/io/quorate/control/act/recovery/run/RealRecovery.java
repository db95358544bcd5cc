package io.quorate.control.act.recovery.run;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withNameResolution;
import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withPrimaryFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.MySqlSettingsFixtures;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterFilter;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Secret;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Probes real servers and runs one failover on them, without starting a Quorate node. */
final class RealRecovery implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final JdbcServerGateways gateways = singleAccountGateways(settings(), InstantSource.system());
    private final FakeLog log = new FakeLog("n1", 7);
    private final Map<HookPoint, Runnable> hookPointActions = new ConcurrentHashMap<>();

    /** Runs the action when the recovery first reaches this point. */
    void onHook(HookPoint point, Runnable action) {
        hookPointActions.put(point, action);
    }

    /** Probes the three servers, the primary first, and gives one replica the promotion rule {@code prefer}. */
    Topology probe(SandboxServer primary, SandboxServer preferredReplica, SandboxServer otherReplica)
            throws ServerException {
        List<Observation> observations = new ArrayList<>();
        for (SandboxServer server : List.of(primary, preferredReplica, otherReplica)) {
            try (ServerGateway gateway = gateways.forOperations(server.key())) {
                Instant startedAt = Instant.now();
                observations.add(
                        Observation.unprobed(server.key()).succeeded(gateway.probe(), startedAt, Instant.now()));
            }
        }
        Annotations preferAnnotations = TestTags.annotations(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(PromotionRule.PREFER),
                new TreeMap<>(),
                "",
                Optional.empty());
        return Topology.of(
                primary.key().toString(),
                observations,
                key -> key.equals(preferredReplica.key()) ? preferAnnotations : Annotations.NONE);
    }

    /** Kills the primary and runs a failover that is based on the given topology. */
    RecoveryRecord.Result failOver(SandboxServer primary, Topology probedTopology) {
        primary.kill();
        InstanceKey failedPrimary = primary.key();
        Instant now = Instant.now();
        ProbeFailure probeFailure = new ProbeFailure(ProbeFailure.Kind.REFUSED, "killed", false);
        Topology topology = Topology.of(
                probedTopology.name(),
                probedTopology.members().stream()
                        .map(Member::observation)
                        .map(observation -> observation.key().equals(failedPrimary)
                                ? observation.failed(probeFailure, now, now)
                                : observation)
                        .toList(),
                key -> probedTopology.member(key).orElseThrow().annotations());
        List<InstanceKey> replicas =
                topology.replicasOf(failedPrimary).stream().map(Member::key).toList();
        FailureSummary failure = new FailureSummary(
                failedPrimary, "DeadMaster", "", List.of(), topology.name(), "", "", true, false, replicas, "");
        RecoveryServices services = new RecoveryServices(
                "n1",
                log,
                gateways,
                (point, context, listener) -> {
                    Optional.ofNullable(hookPointActions.remove(point)).ifPresent(Runnable::run);
                    return HookResult.of(point, List.of());
                },
                PoliciesFixtures.uniform(withScope(
                        RecoveryPolicy.DEFAULT, withPrimaryFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL))),
                "mysql/master",
                new ThreadTasks(executor, InstantSource.system()),
                executor,
                new RecoveryActivity((phase, duration) -> {}),
                anyFailure -> Verdict.allowed(),
                Audit.NONE);
        RecoveryRequest request =
                RecoveryRequest.automatic(Incident.UID, failure, Optional.of(RecoveryKind.PRIMARY), topology);
        try {
            return Incident.result(Incident.runnerOf(services)
                    .start(request)
                    .toCompletableFuture()
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join());
        } finally {
            timeline().forEach(System.out::println);
        }
    }

    List<String> timeline() {
        return log.steps(Incident.UID);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    /** All servers have the same host name, so instance keys keep the address that was used to connect. */
    private static MySqlSettings settings() {
        MySqlSettings.NameResolution defaults = MySqlSettings.NameResolution.DEFAULT;
        return withNameResolution(
                MySqlSettingsFixtures.withAccount("quorate", Secret.of("quorate")),
                new MySqlSettings.NameResolution(
                        defaults.resolve(),
                        MySqlSettings.NameResolution.OwnNameSource.AS_CONNECTED,
                        defaults.rejectPattern(),
                        defaults.expiry(),
                        defaults.dnsTimeout(),
                        defaults.defaultPort()));
    }
}
