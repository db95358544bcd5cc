package io.quorate.control.act.recovery.run;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange.PublishSuccessor;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the keys that name a new primary, and reports failures in the timeline and the log file. */
final class SuccessorPublication {

    private static final Logger LOG = LoggerFactory.getLogger(SuccessorPublication.class);

    private SuccessorPublication() {}

    /**
     * Proposes the key-value entries. A long cluster alias can make a key too long; such a key is reported and left
     * out, so that the other keys are still updated.
     */
    static CompletionStage<Outcome> propose(
            PublishSuccessor publication, ReplicatedLog log, Consumer<String> timeline) {
        Consumer<String> reportFailure = reason -> {
            String message = "Publishing the new primary failed: " + reason
                    + ". Correct the cause, then run submit-masters-to-kv-stores";
            LOG.warn("Recovery {}: {}", StepJournal.shortId(publication.uid(), log), message);
            timeline.accept(message);
        };
        publication.puts().keySet().stream()
                .flatMap(key -> KeyValues.findKeyError(key).stream())
                .distinct()
                .forEach(problem -> reportFailure.accept(problem + ", so the cluster needs a shorter alias"));
        SortedMap<String, String> puts = new TreeMap<>(publication.puts());
        SortedSet<String> deletes = new TreeSet<>(publication.deletes());
        puts.keySet().removeIf(key -> KeyValues.findKeyError(key).isPresent());
        deletes.removeIf(key -> KeyValues.findKeyError(key).isPresent());
        return log.propose(new PublishSuccessor(publication.uid(), puts, deletes, publication.required()))
                .whenComplete((outcome, failure) -> {
                    if (failure != null) {
                        reportFailure.accept(String.valueOf(failure.getMessage()));
                    } else if (outcome instanceof Outcome.Refused refused && !puts.isEmpty()) {
                        reportFailure.accept(refused.reason());
                    }
                });
    }
}
