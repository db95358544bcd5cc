package io.quorate.control.act.operations.executor;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.RecordWriter;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.model.ClearedSuperReadOnly;
import io.quorate.model.GtidsOff;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Keeps the write gate's journal in the servers' records. As a store for steps, it saves only that and {@link GtidsOff}. */
public record SuperReadOnlyJournal(ReplicatedLog log, Tasks tasks) implements WriteGate.Journal, StepStateStore {

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(2);

    @Override
    public Verdict store(InstanceKey server) {
        CompletionStage<Boolean> isCommitted = new RecordWriter(log)
                .put(server, new ClearedSuperReadOnly(tasks.instant()))
                .handle((outcome, failure) -> failure == null && outcome.isDone());
        return tasks.await(isCommitted, COMMIT_TIMEOUT).orElse(false)
                ? Verdict.allowed()
                : Verdict.unknown("the tag " + ClearedSuperReadOnly.TAG + " could not be stored");
    }

    /** Waits, because a removal that is still on its way would take the entry of the next step with it. */
    @Override
    public void remove(InstanceKey server) {
        tasks.waitFor(new RecordWriter(log).remove(server, ClearedSuperReadOnly.class), COMMIT_TIMEOUT);
    }

    @Override
    public WriteGate.Journal superReadOnlyJournal() {
        return this;
    }

    @Override
    public void storeGtidsOff(InstanceKey replica, GtidsOff entry) {
        tasks.waitFor(new RecordWriter(log).put(replica, entry), COMMIT_TIMEOUT);
    }
}
