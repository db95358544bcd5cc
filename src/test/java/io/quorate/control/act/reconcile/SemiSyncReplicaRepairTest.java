package io.quorate.control.act.reconcile;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.model.Topologies.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.ClusterFilter;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SemiSyncReplicaRepairTest {

    /** The replica db2 has semi-sync enabled as a source, so its applier waits for acknowledgements that never come. */
    private static final String BLOCKED_REPLICA =
            "db1 primary\n+ db2 semi-sync-active wait=1 clients=0 semi-sync-timeout=1h";

    private final FakeLog log = new FakeLog();
    private ClusterFilter clusterFilter = ClusterFilter.of(List.of("*"));
    private boolean isObserveOnly;

    private List<String> changes(String topologyText) {
        return changes(topologyText, topologyText);
    }

    /** @param actualText the state of the servers, which may be newer than the observations */
    private List<String> changes(String topologyText, String actualText) {
        FakeServers servers = FakeServers.of(Topologies.parse(actualText));
        Topology topology = Topologies.parse(topologyText);
        RecoveryPolicy.Scope defaults = RecoveryPolicy.Scope.DEFAULT;
        RecoveryServices services = new RecoveryServices(
                "n1",
                log,
                servers,
                (point, values, listener) -> HookResult.of(point, List.of()),
                PoliciesFixtures.uniform(withScope(
                        RecoveryPolicy.DEFAULT,
                        new RecoveryPolicy.Scope(
                                clusterFilter,
                                ClusterFilter.NONE,
                                defaults.recoveryBlockPeriod(),
                                defaults.detectionBlockPeriod(),
                                isObserveOnly))),
                "",
                new ThreadTasks(Runnable::run, () -> NOW),
                Runnable::run,
                new RecoveryActivity((phase, duration) -> {}),
                failure -> Verdict.allowed(),
                Audit.NONE);
        Reconciler reconciler = Reconcilers.of(services, key -> Optional.of(topology));
        topology.members().forEach(member -> reconciler.observe(member.observation()));
        return servers.server("db2").calls().stream()
                .filter(call -> call.contains("SemiSync"))
                .toList();
    }

    @Test
    void aBlockedReplicaIsRepairedUnlessRecoveriesAreDisabled() {
        assertThat(changes(BLOCKED_REPLICA + "\n  + db3")).containsExactly("setSemiSyncSource false");
        log.propose(new RecoveryChange.SetRecoveriesDisabled(true));
        assertThat(changes(BLOCKED_REPLICA)).isEmpty();
    }

    @Test
    void nothingIsRepairedInObserveOnlyModeOrOutsideTheFilters() {
        isObserveOnly = true;
        assertThat(changes(BLOCKED_REPLICA)).isEmpty();
        isObserveOnly = false;
        clusterFilter = ClusterFilter.NONE;
        assertThat(changes(BLOCKED_REPLICA)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BLOCKED_REPLICA + " downtime=10m",
                BLOCKED_REPLICA + " maintenance",
                BLOCKED_REPLICA + " writable",
                BLOCKED_REPLICA + " no-log-updates",
                BLOCKED_REPLICA + " wait=2 clients=1",
                BLOCKED_REPLICA + "\n  + db3 semi-sync-replica io-error"
            })
    void skipsAReplicaThatMayNeedSemiSyncOrIsDowntimedOrInMaintenance(String topologyText) {
        assertThat(changes(topologyText)).isEmpty();
    }

    @Test
    void aReplicaThatWasPromotedMeanwhileIsLeftAlone() {
        assertThat(changes(
                        BLOCKED_REPLICA,
                        "db2 primary read-only semi-sync-active wait=1 clients=0 semi-sync-timeout=1h\n+ db1"))
                .isEmpty();
    }

    @Test
    void aBlockedReplicaIsRepairedWhileItsPrimaryIsUnreachable() {
        assertThat(changes(BLOCKED_REPLICA.replace("primary", "primary refused")))
                .containsExactly("setSemiSyncSource false");
    }
}
