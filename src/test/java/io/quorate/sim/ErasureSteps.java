package io.quorate.sim;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.PendingCopy;
import io.quorate.sim.server.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Injects faults at the steps that lead to a server's erasure: each statement on the server, each change of the tags
 * that record the work, and a hook's transfer. The destructive statement itself is no such step, because no program
 * can react to a change that comes after its last reading.
 */
final class ErasureSteps implements SimRaft.Listener {

    private static final class Trigger {
        final InstanceKey key;
        final Runnable fault;
        int remainingSteps;

        Trigger(InstanceKey key, int remainingSteps, Runnable fault) {
            this.key = key;
            this.remainingSteps = remainingSteps;
            this.fault = fault;
        }
    }

    private final Simulation sim;
    private final List<Trigger> triggers = new ArrayList<>();

    ErasureSteps(Simulation sim) {
        this.sim = sim;
        sim.raft().listen(this);
        sim.watchStatements(statement -> {
            // Other work can run before the operation has read the server, and no check could see a change at that
            // time.
            if (statement.kind() != Statement.Kind.CHANGE_HISTORY
                    && statement.claim().kind() != WriteClaim.Kind.FENCE
                    && statement.claim().kind() != WriteClaim.Kind.REPAIR
                    && statement.claim().kind() != WriteClaim.Kind.RECONNECT) {
                count(statement.server().key());
            }
        });
    }

    /** @param step 1 for the server's next step */
    void atStep(String host, int step, Runnable fault) {
        triggers.add(new Trigger(sim.key(host), step, fault));
    }

    void cancel(String host) {
        triggers.removeIf(trigger -> trigger.key.host().equals(host));
    }

    @Override
    public void proposed(String node, Change change) {
        if (change.forOlderNodes() instanceof MetadataChange.PutTag tag
                && (tag.name().equals(PendingCopy.TAG) || tag.name().equals("gtid-kept"))) {
            count(tag.key());
        }
    }

    void count(InstanceKey key) {
        for (Trigger trigger : List.copyOf(triggers)) {
            if (trigger.key.equals(key) && --trigger.remainingSteps == 0) {
                triggers.remove(trigger);
                sim.recordCoverage(ErasureCoverage.DISTURBED_STEP);
                trigger.fault.run();
            }
        }
    }
}
