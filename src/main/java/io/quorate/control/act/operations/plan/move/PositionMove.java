package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ReturnToSource;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the steps of moves by binlog coordinates. A replica's coordinates on its new source can be determined only
 * while two servers have stopped replicating at the same event. So replication is stopped on one server, its executed
 * position and binary log end are read, and the other server replicates up to exactly that point.
 */
final class PositionMove {

    private PositionMove() {}

    /** Stops replication and reads the executed position. */
    static ServerSteps stopAndRead(Replica replica) {
        return ServerSteps.of(
                replica.key(), FailurePolicy.ABORT, replica.stopStep(), new Step.ReadPositions(replica.key()));
    }

    /** Stops replication, then reads the executed position and the end of the server's own binary log. */
    static ServerSteps stopAndReadLogEnd(Replica replica) {
        return ServerSteps.of(
                replica.key(),
                FailurePolicy.ABORT,
                replica.stopStep(),
                new Step.ReadPositions(replica.key()),
                new Step.ReadLogEnd(replica.key()));
    }

    /** Runs the replica to the position, stops it again and reads its executed position. */
    static List<Step> runUntil(Replica replica, Position until, OperationPolicy policy) {
        return List.of(
                new Step.RunUntil(replica.key(), replica.channel().name(), until, policy.catchUpTimeout()),
                replica.stopStep(),
                new Step.ReadPositions(replica.key()));
    }

    /** Repoints and restarts a replica. Earlier steps must have stopped it and read its position. */
    static List<Step> changeSource(Replica replica, InstanceKey source, Position from, OperationPolicy policy) {
        List<Step> steps = new ArrayList<>();
        steps.add(replica.changeSource(source, from));
        steps.addAll(replica.restartSteps());
        GtidMove.verificationStep(replica, policy).ifPresent(steps::add);
        return steps;
    }

    /** Points the replica back at its original source. See {@link ReturnToSource} for the case without GTIDs. */
    static List<Step> rollback(Replica replica) {
        List<Step> steps = new ArrayList<>();
        steps.add(replica.stopStep());
        steps.add(
                replica.channel().usesGtid()
                        ? replica.changeSource(replica.source(), replica.positioning())
                        : new ReturnToSource(
                                replica.key(), replica.channel().name(), replica.source(), replica.executedPosition()));
        steps.addAll(replica.restartSteps());
        return steps;
    }

    /** Restarts the threads that were running before the move. Replicas that were stopped get no steps. */
    static List<ServerSteps> restartSteps(Replica... replicas) {
        List<ServerSteps> stepsPerServer = new ArrayList<>();
        for (Replica replica : replicas) {
            if (!replica.restartSteps().isEmpty()) {
                stepsPerServer.add(new ServerSteps(replica.key(), FailurePolicy.REPORT_ONLY, replica.restartSteps()));
            }
        }
        return stepsPerServer;
    }
}
