package io.quorate.operations.plan.gtid;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes a replica find its place in its source's log by GTID instead of by file and position. */
public record EnableGtid(InstanceKey key) implements Operation {

    @Override
    public String name() {
        return "enable-gtid";
    }

    @Override
    public String describe() {
        return "switch GTID on for " + key;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public Concern concern(Topology known) {
        return Concern.changing(named())
                .lookingAt(known.sourceOf(key).map(Member::key).stream().toList());
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(key)
                .unless(this::isOnAlready)
                .unless(replica -> situation
                        .live(replica.source())
                        .unless(source -> incapable(replica, source))
                        .unless(source -> purged(replica, source))
                        .refusal())
                .plan(replica -> enable(replica, situation));
    }

    private Optional<Refusal> isOnAlready(Replica replica) {
        return replica.positioning() == Positioning.FILE_AND_POSITION
                ? Optional.empty()
                : Optional.of(Refusal.of(RefusalCode.WRONG_STATE, key + " uses GTID already")
                        .because(Cause.GTID_ALREADY_ON.of(key)));
    }

    private Optional<Refusal> incapable(Replica replica, Instance source) {
        boolean isMariaDb = replica.instance().version().isMariaDb();
        if (isMariaDb) {
            return source.version().isMariaDb()
                    ? Optional.empty()
                    : Optional.of(Refusal.of(
                                    RefusalCode.NO_GTID,
                                    key + " is MariaDB and " + source.key() + " is not: their GTIDs differ")
                            .because(Cause.CANNOT_ENABLE_GTID.of(key)));
        }
        String modes = "gtid_mode is '" + replica.instance().gtid().mode() + "' on " + key + " and '"
                + source.gtid().mode() + "' on " + source.key();
        boolean isAble = replica.instance().gtid().supportsOracleGtid()
                && source.gtid().mode().startsWith("ON");
        return isAble
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.NO_GTID,
                                "GTID cannot be switched on for " + key + ": " + modes,
                                "set gtid_mode to ON on both")
                        .because(Cause.CANNOT_ENABLE_GTID.of(key)));
    }

    private Optional<Refusal> purged(Replica replica, Instance source) {
        Optional<GtidSet> own = replica.instance().gtid().executed();
        Optional<GtidSet> gone = source.gtid().purged();
        if (own.isEmpty() || gone.isEmpty() || own.get().contains(gone.get())) {
            return Optional.empty();
        }
        return Optional.of(Refusal.of(
                        RefusalCode.PURGED,
                        source.key() + " has purged transactions that " + key + " has not executed: "
                                + gone.get().subtract(own.get()).toLine())
                .because(Cause.CANNOT_ENABLE_GTID.of(key)));
    }

    private Planned enable(Replica replica, Situation situation) {
        Positioning byGtid =
                replica.instance().version().isMariaDb() ? Positioning.MARIADB_GTID : Positioning.ORACLE_GTID;
        List<Step> steps = new ArrayList<>();
        steps.add(replica.stop());
        if (byGtid == Positioning.MARIADB_GTID) {
            steps.add(new Step.Perform(
                    key,
                    new ServerAction.ContinueAtCoordinates(replica.channel().name(), replica.source())));
        }
        steps.add(replica.follow(replica.source(), byGtid));
        steps.addAll(replica.restart());
        if (replica.channel().isReplicating()) {
            steps.add(Step.AwaitReplicating.onTrial(
                    key, replica.channel().name(), situation.policy().patience()));
        }
        return OnOneServer.ready("Switch GTID on for " + key, key, steps, replica.restart());
    }
}
