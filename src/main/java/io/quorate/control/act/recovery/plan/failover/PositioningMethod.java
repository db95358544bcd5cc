package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.PurgedGtidCheck;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;

/** How a replica finds its position in the binary log of a new source. */
enum PositioningMethod {
    /** By the replica's GTIDs. */
    GTID,
    /** The replica starts where the new source's binary log ended when both servers had the same transactions. */
    LOG_END,
    /** The new source is a binlog server for the log that the replica has read, so the coordinates stay the same. */
    SAME_LOG,
    /** Both binary logs hold Pseudo-GTID entries, and are compared event by event from the replica's last entry. */
    PSEUDO_GTID;

    /** The method by which the replica can catch up from a more advanced server, the donor; empty if none applies. */
    static Optional<PositioningMethod> forCatchUp(Candidate replica, Candidate donor, RecoveryPolicy policy) {
        if (replica.gtidPositioning().isPresent() && donor.gtidPositioning().isPresent()) {
            return PurgedGtidCheck.mayCatchUp(replica.key(), replica.executed(), donor.instance())
                            .isAllowed()
                    ? Optional.of(GTID)
                    : Optional.empty();
        }
        if (replica.binlogCoordinatesSource().isEmpty()
                || donor.binlogCoordinatesSource().isEmpty()) {
            return Optional.empty();
        }
        if (donor.instance().isBinlogServer()) {
            return donor.binlogCoordinatesSource().equals(replica.binlogCoordinatesSource())
                    ? Optional.of(SAME_LOG)
                    : Optional.empty();
        }
        boolean hasPseudoGtid = policy.otherFailures()
                        .operationPolicy()
                        .pseudoGtidSettings()
                        .pattern()
                        .isConfigured()
                && replica.instance().usesPseudoGtid()
                && donor.instance().usesPseudoGtid();
        return hasPseudoGtid ? Optional.of(PSEUDO_GTID) : Optional.empty();
    }

    /**
     * The steps that point a replica at its new source. Earlier steps of the same plan must have stopped the replica
     * and read its positions.
     */
    List<Step> changeSourceSteps(Candidate replica, Instance source, RecoveryPolicy policy) {
        InstanceKey key = replica.key();
        String channel = replica.channel().name();
        return switch (this) {
            case GTID ->
                List.of(Step.ChangeSource.byGtid(
                        key, channel, source.key(), replica.gtidPositioning().orElseThrow()));
            case LOG_END ->
                List.of(Step.ChangeSource.at(key, channel, source.key(), new Position.EndOfLog(source.key())));
            case SAME_LOG ->
                List.of(Step.ChangeSource.at(key, channel, source.key(), new Position.ExecutedBy(key, channel)));
            case PSEUDO_GTID -> {
                OperationPolicy operationPolicy = policy.otherFailures().operationPolicy();
                Replica replicaToCorrelate = new Replica(replica.instance(), replica.channel());
                yield List.of(
                        Correlate.of(
                                replicaToCorrelate,
                                source,
                                operationPolicy,
                                operationPolicy.catchUpTimeout(),
                                /* isPrecheck= */ false),
                        Step.ChangeSource.at(
                                key, channel, source.key(), new Position.CorrelatedWith(key, source.key())));
            }
        };
    }
}
