package io.quorate.control.act.recovery.plan.adjustment;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.WritableBeforeRestart;
import io.quorate.model.SettingRule;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.util.List;

/** A {@link WritabilityAdjustment} for a primary that was writable until it restarted, and has kept all its commits. */
record Reopening(InstanceKey key) implements Adjustment {

    @Override
    public List<InstanceKey> serversToProbe(Topology knownTopology) {
        return new WritabilityAdjustment(key).serversToProbe(knownTopology);
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReachable(key)
                .check(primary -> checkRestart(primary, planContext)
                        .objection()
                        .map(reason -> Refusal.of(RefusalCode.WRONG_STATE, reason)))
                .plan(primary -> new WritabilityAdjustment(key).plan(planContext));
    }

    private Verdict checkRestart(Instance primary, PlanContext planContext) {
        Member member = planContext.member(key).orElseThrow();
        if (!member.record().has(WritableBeforeRestart.class)) {
            return Verdict.refused(
                    key + " was not set read-only by a restart; RecoverNonWriteableMaster enables its recovery");
        }
        if (SettingRule.syncsEveryCommit(primary.settings())) {
            return Verdict.allowed();
        }
        return planContext.topology().serversBelow(key).stream()
                .filter(replica -> !replica.isLastCheckValid())
                .findFirst()
                .map(replica -> Verdict.unknown(key + " does not sync every commit, so the unreachable " + replica.key()
                        + " may hold commits that the restart has lost; bring that replica back, or run set-writeable"))
                .orElseGet(Verdict::allowed);
    }
}
