package io.quorate.operations.plan.gtid;

import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes a replica follow the same source by file and position, from where it has got to. */
public record DisableGtid(InstanceKey key) implements Operation {

    @Override
    public String name() {
        return "disable-gtid";
    }

    @Override
    public String describe() {
        return "switch GTID off for " + key;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(key)
                .unless(this::isOffAlready)
                .unless(this::knowsNoPosition)
                .plan(replica -> disable(replica, situation));
    }

    private Optional<Refusal> isOffAlready(Replica replica) {
        return replica.positioning() == Positioning.FILE_AND_POSITION
                ? Optional.of(Refusal.of(RefusalCode.WRONG_STATE, key + " does not use GTID")
                        .because(Cause.GTID_ALREADY_OFF.of(key)))
                : Optional.empty();
    }

    /** After a move by GTID a replica that has executed nothing from there yet knows no file. */
    private Optional<Refusal> knowsNoPosition(Replica replica) {
        return replica.channel().executedCoordinates().isEmpty()
                ? Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                "the position of " + key + " in the binary log of " + replica.source() + " is unknown",
                                "wait until it has applied a transaction from that source")
                        .because(Cause.CANNOT_DISABLE_GTID.of(key)))
                : Optional.empty();
    }

    private Planned disable(Replica replica, Situation situation) {
        List<Step> steps = new ArrayList<>();
        steps.add(replica.stop());
        steps.add(new Step.ReadPositions(key));
        steps.add(replica.follow(replica.source(), replica.executed()));
        steps.addAll(replica.restart());
        if (replica.channel().isReplicating()) {
            steps.add(Step.AwaitReplicating.onTrial(
                    key, replica.channel().name(), situation.policy().patience()));
        }
        return OnOneServer.ready("Switch GTID off for " + key, key, steps, replica.restart());
    }
}
