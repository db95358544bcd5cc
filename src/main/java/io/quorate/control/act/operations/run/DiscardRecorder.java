package io.quorate.control.act.operations.run;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.DiscardChange;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.gate.erase.Erasure;
import io.quorate.control.act.gate.erase.ErasureFacts;
import io.quorate.control.act.gate.erase.UniqueTransactions;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Stores the {@link Discard} of an erasure before anything is deleted. The reconciler does the rest. Methods block. */
record DiscardRecorder(Erasure erasure, ErasureFacts facts, Discard.Method method, OperationServices services) {

    /** Returns why the erasure must not start. A new server has never been part of the cluster, so it needs no record. */
    Optional<Refusal> record(String id, Optional<Discard.Export> export) {
        UniqueTransactions unique = UniqueTransactions.of(facts).orElse(null);
        if (erasure.needsEmptyServer() || unique == null || unique.isEmpty()) {
            return Optional.empty();
        }
        if (!services.log().supports(Formats.V8)) {
            return Optional.of(new Refusal(
                    RefusalCode.TOPOLOGY_CHANGED,
                    "the transactions to discard cannot be recorded, because not every node supports log format 8",
                    "finish the upgrade"));
        }
        Change change = new DiscardChange.RecordDiscard(discard(id, unique, export));
        return Commits.await(services.tasks(), services.log().propose(change), Tasks.NO_LIMIT)
                        instanceof Outcome.Refused(String reason)
                ? Optional.of(
                        Refusal.of(RefusalCode.NOT_LEADER, "the transactions to discard cannot be recorded: " + reason))
                : Optional.empty();
    }

    private Discard discard(String id, UniqueTransactions unique, Optional<Discard.Export> export) {
        Instance server = facts.server();
        GtidSet gtids = erasure.step() instanceof BinlogStep.RemoveErrantGtids reset ? reset.errant() : unique.gtids();
        GtidSet kept = UnreplicatedTransactions.commonPart(
                server.executedGtids().orElseThrow(),
                facts.source().flatMap(Instance::executedGtids).orElseThrow());
        GtidSet errant = UnreplicatedTransactions.of(gtids, kept);
        Instant now = services.tasks().instant();
        return new Discard(
                id,
                server.key(),
                server.serverId(),
                server.serverUuid(),
                method,
                now,
                errant,
                kept,
                unique.hasDiverged() || !errant.equals(gtids),
                export,
                possibleHolders(UnreplicatedTransactions.writtenBy(errant, server.serverUuid(), server.serverId())),
                Discard.State.PLANNED,
                now);
    }

    /** Only MySQL's empty transactions make another server with the original ones look like any other. */
    private List<InstanceKey> possibleHolders(GtidSet ownGtids) {
        if (!(ownGtids instanceof OracleGtidSet own) || own.isEmpty()) {
            return List.of();
        }
        SortedSet<InstanceKey> holders =
                new TreeSet<>(services.log().state().serverStatuses().replicasLeftWith(erasure.server()));
        for (Member member : facts.context().topology().members()) {
            if (member.instance()
                    .flatMap(LostTransactions::receivedGtids)
                    .filter(received -> !own.subtract(received).equals(own))
                    .isPresent()) {
                holders.add(member.key());
            }
        }
        holders.remove(erasure.server());
        return List.copyOf(holders);
    }
}
