package io.quorate.control.act.operations.run;

import io.quorate.consensus.statemachine.DiscardChange;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.erase.Erasure;
import io.quorate.control.act.operations.plan.erase.ErasureFacts;
import io.quorate.control.act.operations.plan.erase.UniqueTransactions;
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
record DiscardRecorder(Erasure erasure, ErasureFacts facts, OperationServices services) {

    /** Returns why the reset must not start. */
    Optional<Refusal> recordReset(Optional<Discard.Export> export) {
        return erasure.isPurge()
                ? Optional.empty()
                : record("reset-" + services.tasks().instant().toEpochMilli(), export);
    }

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
        return services.tasks()
                .await(services.log()
                        .propose(new DiscardChange.RecordDiscard(discard(id, unique, export)))
                        .handle((outcome, failure) -> failure == null
                                ? outcome.<Optional<String>>fold(done -> Optional.empty(), Optional::of)
                                : Optional.of(String.valueOf(failure.getMessage()))))
                .map(reason -> Refusal.of(
                        RefusalCode.NOT_LEADER, "the transactions to discard cannot be recorded: " + reason));
    }

    private Discard discard(String id, UniqueTransactions unique, Optional<Discard.Export> export) {
        Instance server = facts.server();
        GtidSet gtids = erasure.step() instanceof BinlogStep.RemoveErrantGtids reset ? reset.errant() : unique.gtids();
        GtidSet kept = UnreplicatedTransactions.commonPart(
                server.gtid().executed().orElseThrow(),
                facts.source().flatMap(source -> source.gtid().executed()).orElseThrow());
        GtidSet errant = UnreplicatedTransactions.of(gtids, kept);
        Instant now = services.tasks().instant();
        return new Discard(
                id,
                server.key(),
                server.serverId(),
                server.serverUuid(),
                method(),
                now,
                errant,
                kept,
                unique.hasDiverged() || !errant.equals(gtids),
                export,
                possibleHolders(UnreplicatedTransactions.writtenBy(errant, server.serverUuid(), server.serverId())),
                Discard.State.PLANNED,
                now);
    }

    private Discard.Method method() {
        if (erasure.copy().isEmpty()) {
            return Discard.Method.RESET;
        }
        if (erasure.isRewind()) {
            return Discard.Method.REWIND;
        }
        return erasure.usesHooks() ? Discard.Method.COPY_HOOKS : Discard.Method.CLONE;
    }

    /** Only MySQL's empty transactions make another server with the original ones look like any other. */
    private List<InstanceKey> possibleHolders(GtidSet ownGtids) {
        if (!(ownGtids instanceof OracleGtidSet own) || own.isEmpty()) {
            return List.of();
        }
        SortedSet<InstanceKey> holders = new TreeSet<>(
                services.log().state().recoveries().serverStatuses().replicasLeftWith(erasure.server()));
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
