package io.quorate.control.act.operations.plan.provision;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.plan.move.Rejoin.RejoinServers;
import io.quorate.control.act.operations.plan.move.RejoinChecks;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.copy.ErasePermit;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.rewind.RewindTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans a {@link Rejoin} that first undoes the server's errant transactions. The rejoin is checked and planned for the GTID set
 * that the server will have by then. The erasure gate decides whether the transactions can be undone.
 */
record RewindRejoin(Rejoin rejoin) {

    private static final String REMEDY_IF_REPLICATING = "run stop-replica first";

    /** A server without errant transactions simply rejoins. */
    PlanningResult plan(PlanContext context) {
        return rejoin.checkServers(context, REMEDY_IF_REPLICATING)
                .plan(pair -> hasErrantTransactions(pair) ? planUndo(pair, context) : rejoin.plan(context));
    }

    private static boolean hasErrantTransactions(RejoinServers pair) {
        return RejoinChecks.checkNotAhead(pair)
                .filter(refusal -> refusal.code() == RefusalCode.ERRANT_TRANSACTIONS)
                .isPresent();
    }

    /** Continues an interrupted rewind. Its rows may have been undone, so the server must not simply rejoin. */
    PlanningResult planResumption(PendingCopy record, PlanContext context) {
        RewindTarget target = record.request().rewind().orElseThrow();
        return rejoin.checkServers(context, REMEDY_IF_REPLICATING).plan(pair -> {
            Instance server = pair.rejoiningServer();
            ErasePermit permit = record.request().permit().orElseThrow();
            if (record.phase() != PendingCopy.Phase.RESETTING || permit.hasGtidsOf(server)) {
                return planUndo(pair, context);
            }
            return permit.isFor(server)
                    ? planWith(new RewindStep.RestoreGtids(server.key(), target), target.gtids(), pair, context)
                    : new Refusal(
                            RefusalCode.WRONG_STATE,
                            "another server now answers at " + server.key(),
                            "rebuild that server, or forget it");
        });
    }

    private PlanningResult planUndo(RejoinServers pair, PlanContext context) {
        Instance server = pair.rejoiningServer();
        return Checked.of(pair)
                .check(servers -> RejoinChecks.checkNoReusedGtids(servers, context))
                .plan(servers -> server.executedGtids()
                        .flatMap(own -> pair.successor()
                                .executedGtids()
                                .map(held -> UnreplicatedTransactions.commonPart(own, held)))
                        .map(common -> planWith(new RewindStep.UndoErrant(server.key()), common, pair, context))
                        .orElseGet(() -> rejoin.plan(context)));
    }

    private PlanningResult planWith(RewindStep step, GtidSet remaining, RejoinServers pair, PlanContext context) {
        RejoinServers rewound =
                new RejoinServers(withGtids(pair.rejoiningServer(), remaining), pair.successor(), pair.positioning());
        List<String> channels = pair.rejoiningServer().channels().stream()
                .map(ReplicationChannel::name)
                .toList();
        List<Step> steps = new ArrayList<>(rejoin.stepsToStopWrites(pair, channels, /* isCloned= */ false, context));
        rejoin.stepToStopAcknowledging(pair, context).ifPresent(steps::add);
        steps.add(step);
        Stage rewind =
                Stage.of("Rewind " + rejoin.server(), new ServerSteps(rejoin.server(), FailurePolicy.ABORT, steps));
        return rejoin.planKeepingData(Checked.of(rewound), context)
                .fold(
                        ready -> new PlanningResult.Ready(
                                new Plan(Stream.concat(Stream.of(rewind), ready.plan().stages().stream())
                                        .toList()),
                                ready.prediction()),
                        refusal -> refusal);
    }

    private static Instance withGtids(Instance server, GtidSet executed) {
        GtidState gtid = server.gtid();
        return server.withGtid(new GtidState(
                gtid.mode(),
                Optional.of(executed),
                gtid.purged(),
                gtid.errant(),
                Optional.empty(),
                gtid.binlogState().map(state -> executed)));
    }
}
