package io.quorate.prepare;

import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.operations.plan.BinlogStep;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.erase.Erasure;
import io.quorate.operations.plan.erase.ErasureFacts;
import io.quorate.operations.plan.erase.ErasureGate;
import io.quorate.operations.plan.gtid.ForgetErrant;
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
        GtidSet all = planned.server(key).probe().gtid().executed().orElseThrow();
        return new ErasureGate(
                new Erasure(new ForgetErrant(key), new BinlogStep.RemoveErrantGtids(key, all)), facts(planned));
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
                /* canExport= */ false);
    }
}
