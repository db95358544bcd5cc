package io.quorate.control.act.recovery.plan.failover;

import static io.quorate.control.act.recovery.plan.LastResortFixtures.withFilteredReplicasAllowed;
import static io.quorate.control.act.recovery.plan.LastResortFixtures.withLastResortPromotionPrevented;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.LastResort;
import io.quorate.control.act.recovery.plan.PlanResult;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The new primary must have complete data, and a failover is refused only if it would put data at risk. A donor is a
 * replica from which the successor copies missing transactions.
 */
class CompleteDataTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                           | primary and replicas                                                       | successor | donor | lost replicas
            all replicas are errant          | ;+ b errant=1;+ c errant=1                                                 | b | '' | ''
            all MariaDB replicas are errant  | mariadb;+ b mariadb gtid=0-1-1000,0-2-1001;+ c mariadb gtid=0-1-1000,0-3-1001 | b | '' | ''
            preferred replica is errant      | ;+ b errant=1 rule=prefer;+ c rule=prefer_not                              | c | '' | ''
            errant replica is ahead          | ;+ b errant=1;+ c gtid=1-970                                               | c | b  | ''
            errant MariaDB replica is ahead  | mariadb gtid=0-1-900;+ b mariadb gtid=0-2-901,0-1-930;+ c mariadb gtid=0-1-900 | c | b | ''
            errant GTIDs were purged         | ;+ b errant=1 purged=b:1;+ c gtid=1-970                                    | b | '' | c
            minority binlog format           | format=MIXED;+ b rule=prefer;+ c format=MIXED rule=must_not                | b | '' | ''
            sole candidate has newer version | ;+ b version=8.4.3;+ c rule=must_not                                       | b | '' | c
            newer version ranks last         | ;+ b version=8.4.3 rule=prefer;+ c                                         | c | '' | ''
            newer version is ahead           | ;+ b version=8.4.3;+ c gtid=1-970                                          | b | '' | c
            preferred replica is filtered    | ;+ b filtered rule=prefer;+ c                                              | c | '' | ''
            errant ranks above filtered      | ;+ b filtered;+ c errant=1                                                 | c | '' | ''
            filtered replica is not a donor  | ;+ b filtered rule=must_not;+ c gtid=1-970                                 | c | '' | b
            unfiltered donor is used         | ;+ b filtered;+ c gtid=1-970 rule=prefer;+ d                               | c | d  | ''
            replica of a filtered source     | ;+ m refused filtered;  + b;+ c                                            | c | '' | m
            no donor below a filtered source | ;+ m refused filtered;  + n refused;    + b;+ c gtid=1-970                 | c | '' | b m n
            applier is blocked               | ;+ b waits-for=lock gtid=1-990 retrieved=1-1000 rule=prefer;+ c errant=1   | c | '' | ''
            unblocked donor is preferred     | ;+ b waits-for=lock gtid=1-970 retrieved=1-1000;+ c gtid=1-970 rule=prefer;+ d | c | d | ''
            sole candidate is blocked        | ;+ b waits-for=lock gtid=1-990 retrieved=1-1000                            | b | '' | ''
            donor has an applier error       | ;+ b sql-error gtid=1-990 retrieved=1-1000;+ c gtid=1-970                  | c | b  | b
            replica was filtered earlier     | ;+ b tag=incomplete-data;+ c                                               | c | '' | ''
            replica has a binlog filter      | ;+ b binlog-filter=x;+ c                                                   | c | '' | ''
            same binlog filter as primary    | binlog-filter=x;+ b binlog-filter=x;+ c                                    | b | '' | ''
            missing privilege                | ;+ b lacks=RELOAD rule=prefer;+ c gtid=1-970                               | c | b  | ''
            errant replica has rule must_not | ;+ b errant=1-500 rule=must_not;+ c gtid=1-999                             | c | '' | b
            ambiguous MariaDB position       | mariadb gtid=0-1-900;+ b mariadb gtid=0-1-903,0-2-905;+ c mariadb gtid=0-1-900| b | '' | ''
            donor is only slightly ahead     | ;+ b gtid=1-1001;+ c gtid=1-1003                                           | b | c  | ''
            """)
    void choosesTheSuccessorDonorsAndLostReplicas(
            String caseName, String servers, String successor, String donors, String lostReplicas) {
        RecoveryPlan plan = Plans.plan(topologyText(servers), RecoveryPolicy.DEFAULT);

        assertThat(plan.successor()).isEqualTo(key(successor));
        assertThat(hosts(donors(plan))).isEqualTo(donors);
        assertThat(hosts(List.copyOf(plan.lostReplicas().keySet()))).isEqualTo(lostReplicas);
    }

    @Test
    void aFilteredReplicaIsNotPromotedEvenIfAnOperatorNamesIt() {
        String topologyText = topologyText(";+ b filtered");

        assertThat(Plans.result(topologyText, RecoveryPolicy.DEFAULT)).isInstanceOf(Refusal.class);
        assertThat(planWithDesignatedSuccessor(topologyText, "b")).isInstanceOf(Refusal.class);
    }

    @ParameterizedTest
    @CsvSource({"filtered", "no-log-updates", "delay=1h gtid=1-100 retrieved=1-1000"})
    void acceptsLosingAcknowledgedCommitsOnlyIfAnOperatorNamesTheSuccessor(String replicaAttributes) {
        String topologyText =
                topologyText("semi-sync-active;+ b semi-sync-replica " + replicaAttributes + ";+ c gtid=1-970");

        assertThat(Plans.result(topologyText, RecoveryPolicy.DEFAULT)).isInstanceOf(Refusal.class);
        assertThat(Plans.plan(planWithDesignatedSuccessor(topologyText, "c")).leavesTransactionsBehind())
                .isTrue();
    }

    @Test
    void aTransactionWithTooFewAcknowledgementsDoesNotBlockAFailover() {
        String topologyText = topologyText("semi-sync-active wait=2;+ b semi-sync-replica filtered;+ c gtid=1-999");

        assertThat(Plans.plan(topologyText, RecoveryPolicy.DEFAULT).successor()).isEqualTo(key("c"));
    }

    @Test
    void aLostReplicaKeepsTheRelayLogsThatItCannotApplyYet() {
        PrimaryFailure failure =
                Plans.failure(topologyText(";+ b delay=1h gtid=1-9 retrieved=1-1000;+ c;+ d no-binlog"));

        assertThat(new DeadPrimaryPlanner(RecoveryPolicy.DEFAULT)
                        .detach(failure, List.of(key("b"), key("d")))
                        .servers())
                .containsExactly(key("d"));
    }

    @ParameterizedTest
    @CsvSource({"+ b errant=1, REFUSED", "+ b errant=1;+ c gtid=1-970, c", "+ b version=8.4.3;+ c gtid=1-970, c"})
    void aPolicyForbidsLastResortCandidates(String replicas, String expected) {
        PlanResult result = Plans.result(
                topologyText(";" + replicas), policyWith(withLastResortPromotionPrevented(LastResort.DEFAULT, true)));

        assertThat(result.<String>fold(plan -> plan.successor().host(), refusal -> "REFUSED"))
                .isEqualTo(expected);
        assertThat(result.<List<InstanceKey>>fold(CompleteDataTest::donors, refusal -> List.of()))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"+ b filtered, b", "+ b filtered rule=prefer;+ c errant=1, c"})
    void filteredReplicasRankLastWhenAllowed(String replicas, String expected) {
        assertThat(Plans.plan(
                                topologyText(";" + replicas),
                                policyWith(withFilteredReplicasAllowed(LastResort.DEFAULT, true)))
                        .successor())
                .isEqualTo(key(expected));
    }

    private static RecoveryPolicy policyWith(LastResort lastResort) {
        return RecoveryPolicy.DEFAULT.with(RecoveryPolicy.Constraints.NONE.with(lastResort));
    }

    private static PlanResult planWithDesignatedSuccessor(String topologyText, String successor) {
        return new DeadPrimaryPlanner(RecoveryPolicy.DEFAULT)
                .preview(Plans.failure(topologyText, Optional.of(successor)));
    }

    /** Semicolons separate the servers. The text before the first semicolon describes the dead primary {@code a}. */
    private static String topologyText(String servers) {
        return "a primary refused " + servers.replace(';', '\n');
    }

    private static List<InstanceKey> donors(RecoveryPlan plan) {
        return plan.catchUp().stages().stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .flatMap(serverSteps -> serverSteps.steps().stream())
                .filter(Step.ChangeSource.class::isInstance)
                .map(step -> ((Step.ChangeSource) step).source())
                .toList();
    }

    private static String hosts(List<InstanceKey> keys) {
        return keys.stream().map(InstanceKey::host).collect(Collectors.joining(" "));
    }
}
