package io.quorate.control.act.recovery.plan.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TakeoverPreflightTest {

    private static final TakeoverRequest NAMED_TARGET = new TakeoverRequest(
            Optional.of(Topologies.key("db2")), /* mayChooseTarget= */ false, /* startsOldPrimary= */ true);
    private static final TakeoverRequest AUTOMATIC_TARGET =
            new TakeoverRequest(Optional.empty(), /* mayChooseTarget= */ true, /* startsOldPrimary= */ true);

    private final TakeoverPlanner planner = new TakeoverPlanner(TakeoverPolicy.DEFAULT);

    private TakeoverPlan plan(TakeoverRequest request, String topologyText) {
        return (TakeoverPlan) result(request, topologyText);
    }

    private TakeoverResult result(TakeoverRequest request, String topologyText) {
        Topology topology = Topologies.parse(topologyText);
        TakeoverProbe takeoverProbe = new TakeoverProbe(
                topology,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                TakeoverProbe.ChannelPortability.PORTABLE,
                Topologies.NOW);
        return planner.plan(planner.choose(request, topology).value().orElseThrow(), request, takeoverProbe);
    }

    @Test
    void reportsPersistedSettingsThatConflictWithTheNewRolesAsRisks() {
        TakeoverPlan plan = plan(NAMED_TARGET, """
                db1 primary persisted=read_only:OFF
                + db2 persisted=super_read_only:ON
                """);
        assertThat(plan.prediction().risks())
                .anySatisfy(risk -> assertThat(risk).contains("db1:3306", "read_only"))
                .anySatisfy(risk -> assertThat(risk).contains("db2:3306", "super_read_only"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"+ db2\n+ db3 writable", "+ db2\n  + db3 writable"})
    void refusesWhileAnotherReplicaIsWritable(String replicas) {
        assertThat(result(NAMED_TARGET, "db1 primary\n" + replicas))
                .isInstanceOfSatisfying(
                        TakeoverResult.Obstacles.class,
                        obstacles -> assertThat(obstacles.refusals())
                                .extracting(Refusal::code)
                                .containsExactly(RefusalCode.WRONG_STATE));
    }

    @Test
    void aWritableReplicaThatMustNotBePromotedIsOnlyARisk() {
        assertThat(plan(NAMED_TARGET, "db1 primary\n+ db2\n+ db3 writable rule=must_not")
                        .prediction()
                        .risks())
                .singleElement()
                .asString()
                .contains("db3:3306");
    }

    @Test
    void aMultiSourceReplicaIsATargetOnlyWhenItIsNamed() {
        String topologyText = "db1 primary\n+ db2 also-from=db9";
        assertThat(planner.choose(AUTOMATIC_TARGET, Topologies.parse(topologyText))
                        .refusal())
                .map(Refusal::code)
                .contains(RefusalCode.NO_SUITABLE_SERVER);
        assertThat(plan(AUTOMATIC_TARGET, topologyText + " rule=prefer\n+ db3").target())
                .isEqualTo(Topologies.key("db3"));
        assertThat(plan(NAMED_TARGET, topologyText).target()).isEqualTo(Topologies.key("db2"));
    }

    @Test
    void allowsATargetWithANewerVersionIfReplicationIsNotStartedOnTheOldPrimary() {
        TakeoverPlan plan = plan(
                new TakeoverRequest(
                        NAMED_TARGET.designatedTarget(), /* mayChooseTarget= */ false, /* startsOldPrimary= */ false),
                """
                db1 primary version=5.7.22
                + db2
                + db3
                """);
        assertThat(plan.attachOldPrimary(Optional.empty()).stages())
                .flatMap(stage -> stage.stepsPerServer().get(0).steps())
                .hasAtLeastOneElementOfType(Step.ChangeSource.class)
                .doesNotHaveAnyElementsOfTypes(Step.StartReplication.class);
    }

    @Test
    void saysWhenThePrimaryMovesToAnotherDataCenter() {
        assertThat(plan(NAMED_TARGET, "db1 primary dc=east\n+ db2 dc=west")
                        .prediction()
                        .risks())
                .singleElement()
                .satisfies(risk -> assertThat(risk).contains("data center", "east", "west"));
        assertThat(plan(NAMED_TARGET, "db1 primary dc=east\n+ db2 dc=east")
                        .prediction()
                        .risks())
                .isEmpty();
    }
}
