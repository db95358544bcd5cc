package io.quorate.control.act.reconcile;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withOtherFailuresPolicy;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withWritableReplicaRecovery;
import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WritableReplicaRepairTest {

    private static final String WRITABLE_REPLICA = "db1 primary\n+ db2 writable";

    private final FakeLog log = new FakeLog();

    private List<OperationRequest> requestedRepairs(boolean isEnabled, String topologyText) {
        Topology topology = Topologies.parse(topologyText);
        RecoveryServices services = new RecoveryServices(
                "n1",
                log,
                FakeServers.of(topology),
                (point, values, listener) -> HookResult.of(point, List.of()),
                PoliciesFixtures.uniform(withOtherFailuresPolicy(
                        RecoveryPolicy.DEFAULT,
                        withWritableReplicaRecovery(RecoveryPolicy.OtherFailures.DEFAULT, isEnabled))),
                "",
                new ThreadTasks(Runnable::run, () -> NOW),
                Runnable::run,
                new RecoveryActivity((phase, duration) -> {}),
                failure -> Verdict.allowed(),
                Audit.NONE);
        List<OperationRequest> requests = new ArrayList<>();
        Reconciler reconciler = Reconcilers.recordingRequests(services, key -> Optional.of(topology), requests);
        topology.members().forEach(member -> reconciler.observe(member.observation()));
        return requests;
    }

    @Test
    void repairsOnlyIfTheSettingIsOnAndRecoveriesAreEnabled() {
        assertThat(requestedRepairs(/* isEnabled= */ false, WRITABLE_REPLICA)).isEmpty();
        assertThat(requestedRepairs(/* isEnabled= */ true, WRITABLE_REPLICA))
                .flatExtracting(request -> request.operation().namedServers())
                .containsExactly(key("db2"));
        log.propose(new RecoveryChange.SetRecoveriesDisabled(true));
        assertThat(requestedRepairs(/* isEnabled= */ true, WRITABLE_REPLICA)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db1 read-only\n+ db2 writable",
                "db1 primary refused\n+ db2 writable",
                WRITABLE_REPLICA + " stopped",
                WRITABLE_REPLICA + " downtime=10m",
                WRITABLE_REPLICA + " maintenance",
                "db1 co-primary=db2 writable\n+ db2 writable"
            })
    void aServerThatMayBeWritableOnPurposeIsLeftAlone(String topologyText) {
        assertThat(requestedRepairs(/* isEnabled= */ true, topologyText)).isEmpty();
    }

    @Test
    void aReplicaThatWasPromotedMeanwhileIsLeftAlone() {
        PlanContext contextAfterPromotion =
                new PlanContext(Topologies.parse("db2 primary\n+ db1"), OperationPolicy.DEFAULTS, NOW);
        assertThat(requestedRepairs(/* isEnabled= */ true, WRITABLE_REPLICA)
                        .get(0)
                        .operation()
                        .plan(contextAfterPromotion))
                .isInstanceOf(PlanningResult.Refusal.class);
    }
}
