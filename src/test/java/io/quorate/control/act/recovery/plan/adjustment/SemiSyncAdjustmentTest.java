package io.quorate.control.act.recovery.plan.adjustment;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ServerImpairments;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SemiSyncAdjustmentTest {

    @Test
    void disablesNoReplicaWhileItsReplacementCannotBeEnabled() {
        Topology parsed = Topologies.parse("""
                db1 semi-sync-active clients=2
                + db2 semi-sync-plugins priority=2
                + db3 semi-sync-replica priority=1
                + db4 semi-sync-replica priority=1
                """);
        Topology topology = Topology.of(
                parsed.name(),
                parsed.members().stream()
                        .map(member ->
                                member.key().equals(key("db2")) ? withoutStoredAccount(member) : member.observation())
                        .toList(),
                key -> Annotations.NONE);

        assertThat(new SemiSyncAdjustment(key("db1"), SemiSyncRule.EXACT)
                        .plan(new PlanContext(topology, OperationPolicy.DEFAULTS, Topologies.NOW)))
                .isInstanceOf(Refusal.class);
    }

    private static Observation withoutStoredAccount(Member member) {
        Instance server = member.instance().orElseThrow();
        return member.observation()
                .withInstance(new Instance(
                        server.key(),
                        server.alias(),
                        server.serverId(),
                        server.serverUuid(),
                        server.version(),
                        server.uptime(),
                        server.isReadOnly(),
                        server.isSuperReadOnly(),
                        server.binaryLog(),
                        server.gtid(),
                        server.channels(),
                        server.lag(),
                        server.semiSync(),
                        server.group(),
                        server.replicas(),
                        server.location(),
                        server.promotionRule(),
                        server.clusterAlias(),
                        server.clusterDomain(),
                        server.usesPseudoGtid(),
                        server.replicationCredentialsAvailable(),
                        new ServerImpairments(
                                false,
                                "",
                                Optional.empty(),
                                List.of(),
                                Map.of(),
                                List.of(""),
                                List.of(),
                                Optional.empty(),
                                Optional.empty()),
                        server.events(),
                        server.settings()));
    }
}
