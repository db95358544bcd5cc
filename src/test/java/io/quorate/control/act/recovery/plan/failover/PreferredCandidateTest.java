package io.quorate.control.act.recovery.plan.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Topologies;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The choice of a successor for the dead primary db3. The most advanced replica is db4, and db6 has no binary log. */
class PreferredCandidateTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            no-promotion-rules,         ny,      ny,      ny,      ny,      seattle, -,          -,       -,      -,      db4
            candidate-same-dc,          seattle, seattle, seattle, seattle, seattle, -,          -,       -,      prefer, db7
            candidate-different-dc,     ny,      seattle, seattle, ny,      seattle, -,          -,       -,      prefer, db7
            different-dc,               ny,      seattle, seattle, ny,      seattle, -,          prefer,  -,      -,      db5
            ignore-no-binlog,           ny,      ny,      ny,      ny,      ny,      -,          -,       prefer, -,      db4
            all-preferred,              seattle, seattle, seattle, seattle, seattle, prefer,     prefer,  prefer, prefer, db4
            multiple-candidates,        ny,      seattle, ny,      seattle, seattle, -,          prefer,  -,      prefer, db5
            multiple-candidates-2,      ny,      seattle, seattle, seattle, ny,      -,          prefer,  -,      prefer, db7
            prefer-not,                 ny,      seattle, seattle, seattle, ny,      prefer_not, neutral, -,      neutral, db7
            prefer-not-2,               seattle, ny,      ny,      seattle, sf,      prefer_not, neutral, -,      neutral, db5
            all-prefer-not,             ny,      ny,      ny,      ny,      ny,      prefer_not, prefer_not, -,   prefer_not, db4
            """)
    void choosesTheSuccessorByDataCenterAndPromotionRule(
            String scenario,
            String dc3,
            String dc4,
            String dc5,
            String dc6,
            String dc7,
            String rule4,
            String rule5,
            String rule6,
            String rule7,
            String expected) {
        String topologyText = """
                * version=5.7.22 env=prod
                db3 primary refused dc=%s gtid=1-100
                + db4 dc=%s gtid=1-100 %s
                + db5 dc=%s gtid=1-90 %s
                + db6 dc=%s gtid=1-90 no-binlog %s
                + db7 dc=%s gtid=1-90 %s
                """.formatted(
                        dc3,
                        dc4,
                        ruleAttribute(rule4),
                        dc5,
                        ruleAttribute(rule5),
                        dc6,
                        ruleAttribute(rule6),
                        dc7,
                        ruleAttribute(rule7));
        assertThat(Plans.plan(topologyText, RecoveryPolicy.DEFAULT).successor())
                .as(scenario)
                .isEqualTo(Topologies.key(expected));
    }

    private static String ruleAttribute(String ruleName) {
        return ruleName.equals("-") ? "" : "rule=" + ruleName;
    }
}
