package io.quorate.control.act.jobs.rejoin;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import io.quorate.model.copy.DataAtStake;
import io.quorate.model.copy.PendingCopy;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Chooses for each stray server the method that keeps most of its data, and whose dry run passes. A server's replicas come
 * before it, because a source cannot be erased.
 */
final class RejoinPlan {

    /** Tells whether an operation would run, once earlier steps have stopped and moved some servers. */
    interface DryRuns {
        Checked<Effects> of(Operation operation, Set<InstanceKey> leavingServers);
    }

    record Options(boolean mayRewind, boolean isExportOptional) {}

    record Effects(List<String> risks, Optional<DataAtStake> dataAtStake) {
        static final Effects UNKNOWN = new Effects(List.of(), Optional.empty());
    }

    /** @param reason why no gentler method will do; empty for the gentlest */
    record Choice(RejoinMethod method, Effects effects, String reason) {}

    private static final Set<RefusalCode> REFUSALS_ABOUT_DATA =
            EnumSet.of(RefusalCode.ERRANT_TRANSACTIONS, RefusalCode.PURGED, RefusalCode.CANNOT_REPLICATE);

    private final StrayServers strays;
    private final InstanceKey primary;
    private final Options options;
    private final DryRuns dryRuns;
    private final SequencedMap<InstanceKey, Choice> choices = new LinkedHashMap<>();
    private final SequencedMap<InstanceKey, String> obstacles = new LinkedHashMap<>();

    RejoinPlan(StrayServers strays, Options options, DryRuns dryRuns) {
        this.options = options;
        this.strays = strays;
        this.primary = strays.primary().orElseThrow().key();
        this.dryRuns = dryRuns;
        strays.tops().forEach(this::add);
    }

    /** In the order of the steps. */
    SequencedMap<InstanceKey, Choice> choices() {
        return choices;
    }

    /** The stray servers that stay as they are, each with the reason and its remedy. */
    SequencedMap<InstanceKey, String> obstacles() {
        return obstacles;
    }

    private void add(Member server) {
        strays.replicasOf(server).forEach(this::add);
        boolean needsRejoin = strays.needsRejoin(server);
        if (!needsRejoin && !strays.isStopped(server)) {
            return;
        }
        if (strays.checkAvailable(server) instanceof Verdict.Objection objection) {
            obstacles.put(server.key(), objection.reason());
            return;
        }
        Checked<Choice> choice = needsRejoin ? choose(server) : attempt(RejoinMethod.START, server.key(), Set.of(), "");
        choice.value().ifPresent(found -> choices.put(server.key(), found));
        choice.refusal().ifPresent(refusal -> obstacles.put(server.key(), refusal.message()));
    }

    private Checked<Choice> choose(Member server) {
        InstanceKey key = server.key();
        if (strays.hasWrongData(server)) {
            return erase(server, List.of(RejoinMethod.COPY), "its data is incomplete or wrong, or too old to catch up");
        }
        List<RejoinMethod> methods =
                options.mayRewind() ? List.of(RejoinMethod.REWIND, RejoinMethod.COPY) : List.of(RejoinMethod.COPY);
        if (server.record().has(PendingCopy.class)) {
            return erase(server, methods, "an earlier rewind has failed");
        }
        if (!strays.isLeftBehind(key)) {
            return erase(server, methods, "it has errant transactions");
        }
        Checked<Choice> attachment = attempt(RejoinMethod.ATTACH, key, Set.of(key), "");
        return attachment
                .refusal()
                .filter(refusal -> REFUSALS_ABOUT_DATA.contains(refusal.code()))
                .map(refusal -> erase(
                        server,
                        refusal.code() == RefusalCode.ERRANT_TRANSACTIONS ? methods : List.of(RejoinMethod.COPY),
                        refusal.code() == RefusalCode.CANNOT_REPLICATE ? refusal.message() : refusal.reason()))
                .orElse(attachment);
    }

    /** The server's sound replicas are moved only if it can then be erased. */
    private Checked<Choice> erase(Member server, List<RejoinMethod> methods, String reason) {
        if (strays.checkSharedHistory(server.key()) instanceof Verdict.Objection objection) {
            return Checked.refused(new Refusal(
                    RefusalCode.WRONG_STATE, objection.reason(), StrayServers.remedyForUnsharedHistory(server.key())));
        }
        Map<InstanceKey, Choice> moves = new LinkedHashMap<>();
        Set<InstanceKey> leaving = new TreeSet<>(Set.of(server.key()));
        for (Member replica : strays.replicasOf(server)) {
            leaving.add(replica.key());
            if (!choices.containsKey(replica.key())
                    || choices.get(replica.key()).method() == RejoinMethod.START) {
                Checked<Choice> move = moveAside(replica);
                if (move.refusal().isPresent()) {
                    return Checked.refused(new Refusal(
                            RefusalCode.WRONG_STATE,
                            server.key() + " must be rewound or rebuilt, but its replica cannot leave it",
                            move.refusal().get().message()));
                }
                moves.put(replica.key(), move.value().orElseThrow());
            }
        }
        List<Refusal> refusals = new ArrayList<>();
        for (RejoinMethod method : methods) {
            String why = refusals.isEmpty() ? reason : refusals.getLast().reason();
            Checked<Choice> choice = attempt(method, server.key(), leaving, why);
            Refusal refusal = choice.refusal().orElse(null);
            if (refusal == null) {
                choices.putAll(moves);
                return choice;
            }
            // Only the server's data is a reason to go from a rewind to a copy.
            if (!REFUSALS_ABOUT_DATA.contains(refusal.code())) {
                return choice;
            }
            refusals.add(refusal);
        }
        Refusal last = refusals.getLast();
        String reasons = refusals.stream().map(Refusal::reason).distinct().collect(Collectors.joining(", and "));
        return Checked.refused(new Refusal(last.code(), reasons, last.remedy()));
    }

    private Checked<Choice> moveAside(Member replica) {
        InstanceKey key = replica.key();
        return Optional.ofNullable(obstacles.get(key))
                .or(() -> strays.checkAvailable(replica).objection())
                .map(obstacle -> Checked.<Choice>refused(RefusalCode.WRONG_STATE, obstacle))
                .orElseGet(() -> strays.isLeftBehind(key)
                        ? choose(replica)
                        : attempt(RejoinMethod.MOVE, key, Set.of(), "its source is erased"));
    }

    private Checked<Choice> attempt(RejoinMethod method, InstanceKey server, Set<InstanceKey> leaving, String reason) {
        return dryRuns.of(method.operation(server, primary, options.isExportOptional()), leaving)
                .map(effects -> new Choice(method, effects, reason));
    }
}
