package io.quorate.control.act.recovery.run.control;

import io.quorate.consensus.statemachine.RecoveryChange.AbandonRecovery;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the state in which an interrupted recovery left its servers. */
final class Abandonment {

    private Abandonment() {}

    /** The change that marks the recovery as abandoned, so that it no longer blocks other recoveries. */
    static AbandonRecovery of(RecoveryRecord recovery, Instant now) {
        String state = recovery.intent().map(Abandonment::describe).orElse("nothing had been changed");
        return new AbandonRecovery(
                recovery.uid(),
                "node " + recovery.node() + " did not finish the recovery: " + state + "; see its steps for details",
                now);
    }

    private static String describe(RecoveryIntent intent) {
        return intent.successor()
                .map(successor -> successor + " was being promoted")
                .orElseGet(() -> "the I/O thread may have been stopped on "
                        + intent.stoppedReplicas().stream()
                                .map(InstanceKey::toString)
                                .collect(Collectors.joining(", ")));
    }

    /** One sentence for each server that the recovery intended to change, from its last observation. */
    static List<String> serverStates(RecoveryRecord recovery, Map<InstanceKey, Observation> observations) {
        return recovery.intent().stream()
                .flatMap(intent -> Stream.concat(intent.successor().stream(), intent.stoppedReplicas().stream()))
                .distinct()
                .map(key -> key + " " + describe(observations.getOrDefault(key, Observation.unprobed(key))))
                .toList();
    }

    private static String describe(Observation observation) {
        if (observation.instance().isEmpty()) {
            return "was not seen by this node";
        }
        if (!observation.isLastCheckValid()) {
            return "is unreachable";
        }
        Instance server = observation.instance().get();
        String mode = server.isReadOnly() ? "read-only" : "writable";
        return server.channel()
                .map(channel -> (channel.isReplicating() ? "replicates from " : "does not replicate from its source ")
                        + channel.source() + ", " + mode)
                .orElse("has no source, " + mode);
    }
}
