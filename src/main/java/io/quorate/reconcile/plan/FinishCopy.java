package io.quorate.reconcile.plan;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.move.AttachAfterCopy;
import io.quorate.operations.plan.move.PendingCopy;
import java.time.Duration;
import java.util.Optional;

/** Finishes an {@code add-replica} or {@code rebuild} that an earlier leader began. */
record FinishCopy(InstanceKey server, PendingCopy copy) implements AttachAfterCopy {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** The operation that began the copy holds the server's lock for as long as that operation runs. */
    static Optional<ServerRepair> nextRepair(ServerFacts facts, String tag) {
        InstanceKey key = facts.key();
        return PendingCopy.parse(tag)
                .filter(copy -> copy.phase() != PendingCopy.Phase.HOOKS)
                .filter(copy -> !facts.isInMaintenance()
                        && facts.latestValidObservation().isPresent())
                .map(copy -> new ServerRepair.RunOperation(
                        new FinishCopy(key, copy),
                        "interrupted copy",
                        RETRY_DELAY,
                        new ServerRepair.LogMessages(
                                key + " has its copy and replicates from " + copy.below(),
                                /* logsSuccessAsWarning= */ false,
                                "The copy to " + key + " cannot be finished",
                                key + " has its copy but could not be attached; run rejoin"),
                        Optional.empty()));
    }

    @Override
    public String name() {
        return "finish-copy";
    }

    @Override
    public String describe() {
        return "attach the copied server " + server + " below " + copy.below();
    }
}
