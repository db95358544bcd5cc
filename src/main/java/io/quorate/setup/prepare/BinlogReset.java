package io.quorate.setup.prepare;

import io.quorate.control.act.gate.erase.Erasure;
import io.quorate.control.act.gate.erase.ErasureFacts;
import io.quorate.control.act.gate.erase.ErasureGate;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.gtid.ForgetErrant;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Puts the reset of a new server's binary logs to the erasure gate, as a node does when it forgets errant GTIDs. */
record BinlogReset(InstanceKey key, Fleet planned) {

    Optional<Refusal> checkPlan() {
        return gate().checkPlan();
    }

    Optional<Refusal> checkBeforeErasing(Fleet current) {
        return gate().checkBeforeErasing(facts(current));
    }

    private ErasureGate gate() {
        GtidSet all = planned.server(key).probe().executedGtids().orElseThrow();
        // Every server has the effects of these transactions, so nothing needs an export.
        ForgetErrant reset = new ForgetErrant(key, /* isExportOptional= */ true);
        return new ErasureGate(new Erasure(reset, new BinlogStep.RemoveErrantGtids(key, all)), facts(planned));
    }

    private ErasureFacts facts(Fleet fleet) {
        Server server = fleet.server(key);
        return new ErasureFacts(
                new PlanContext(fleet.topology(), OperationPolicy.DEFAULTS, Instant.EPOCH),
                server.probe(),
                Optional.empty(),
                Optional.empty(),
                server.binlogReaders(),
                List.of(),
                Optional.empty(),
                /* holdsLostBinlogTail= */ false,
                /* canExport= */ false,
                Optional.empty());
    }
}
