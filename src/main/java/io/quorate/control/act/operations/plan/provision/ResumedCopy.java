package io.quorate.control.act.operations.plan.provision;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.copy.PendingCopy;
import java.util.List;
import java.util.Optional;

/**
 * Continues a {@link Provisioning} whose operation has ended, for example because the leader changed. Only the
 * reconciler runs these operations.
 */
public interface ResumedCopy extends Operation {

    InstanceKey server();

    /** The record on which this operation was decided. */
    PendingCopy copy();

    /** Starts an interrupted copy again, with its original options and all checks of a new copy. */
    record RepeatCopy(InstanceKey server, InstanceKey below, PendingCopy copy) implements Provisioning, ResumedCopy {

        @Override
        public CopyOptions options() {
            return copy.request().options();
        }

        @Override
        public boolean isRewind() {
            return copy.isRewind();
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            return isRewind()
                    ? new RewindRejoin(new Rejoin(server, below)).planResumption(copy, planContext)
                    : Provisioning.super.plan(planContext);
        }

        @Override
        public String name() {
            return "repeat-copy";
        }

        @Override
        public String describe() {
            return isRewind()
                    ? "resume the rewind of " + server + " and attach it below " + below
                    : "resume the copy to " + server + " and attach it below " + below
                            + options().describe();
        }
    }

    /** The rest of an interrupted {@link Provisioning}. Deletes no data, and runs only once the copy is complete. */
    record AttachAfterCopy(InstanceKey server, InstanceKey below, PendingCopy copy) implements ResumedCopy {

        @Override
        public String name() {
            return "finish-copy";
        }

        @Override
        public String describe() {
            return "attach the " + (copy.isRewind() ? "rewound" : "copied") + " server " + server + " below " + below;
        }

        @Override
        public List<InstanceKey> namedServers() {
            return rejoin().namedServers();
        }

        @Override
        public Optional<InstanceKey> rejoiningServer() {
            return Optional.of(server);
        }

        @Override
        public OperationScope scope(Topology knownTopology) {
            return rejoin().scope(knownTopology);
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            return new CloneRejoin(rejoin()).planAttachOnly(copy.isRewind(), planContext);
        }

        private Rejoin rejoin() {
            return new Rejoin(server, below);
        }
    }
}
