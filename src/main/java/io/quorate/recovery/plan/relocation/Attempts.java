package io.quorate.recovery.plan.relocation;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.move.RelocateReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Asks for the plans of moves, leaving out what was tried before. */
final class Attempts {

    private final Stranded left;
    private final List<Round> before;

    Attempts(Stranded left, List<Round> before) {
        this.left = left;
        this.before = before;
    }

    /** Moves as many of these below that server as it can take; empty when it can take none, or had its turn. */
    Optional<Round> below(InstanceKey target, List<InstanceKey> who, String why, boolean isOfHead) {
        List<InstanceKey> fresh =
                who.stream().filter(key -> !wasTried(key, target)).toList();
        if (fresh.isEmpty()) {
            return Optional.empty();
        }
        return plan(target, fresh)
                .fold(
                        ready -> Optional.of(ready)
                                .filter(r -> !r.plan().isEmpty())
                                .map(r -> new Round(
                                        target,
                                        List.copyOf(r.prediction().sources().keySet()),
                                        why,
                                        isOfHead,
                                        r.plan().withoutTrials())),
                        refusal -> Optional.empty());
    }

    private boolean wasTried(InstanceKey replica, InstanceKey target) {
        return before.stream()
                .anyMatch(round -> round.below().equals(target) && round.who().contains(replica));
    }

    /** Why the server cannot take that replica; empty when it could, or was tried. */
    Optional<String> reason(InstanceKey target, InstanceKey replica) {
        if (wasTried(replica, target)) {
            return Optional.empty();
        }
        return plan(target, List.of(replica))
                .fold(
                        ready -> Optional.ofNullable(ready.prediction().left().get(replica)),
                        refusal -> Optional.of(about(replica, refusal.sentence())));
    }

    /** The operation speaks of many, and names each; here it was asked about one. */
    private static String about(InstanceKey replica, String sentence) {
        String head = replica + ": ";
        int at = sentence.indexOf(head);
        return at < 0 ? sentence : sentence.substring(at + head.length());
    }

    private Planned plan(InstanceKey target, List<InstanceKey> who) {
        return new RelocateReplicas(left.failed(), target, exactly(who)).plan(left.situation());
    }

    private static String exactly(List<InstanceKey> keys) {
        return keys.stream().map(key -> Pattern.quote(key.toString())).collect(Collectors.joining("|", "^(?:", ")$"));
    }

    /** A sentence for each replica that is left: what each of these has against it. */
    Map<InstanceKey, String> reasons(List<InstanceKey> targets, String whenNobody) {
        Map<InstanceKey, String> all = new TreeMap<>();
        for (InstanceKey replica : left.waiting()) {
            List<String> against = new ArrayList<>();
            targets.forEach(target ->
                    reason(target, replica).ifPresent(why -> against.add("not below " + target + ": " + why)));
            all.put(replica, targets.isEmpty() ? whenNobody : String.join("; ", against));
        }
        left.silent().forEach(key -> all.put(key, "it is unreachable"));
        return all;
    }
}
