package io.quorate.control.diagnose.supervision;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.WriteCheckResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Records what is routed to one cluster. */
final class RecordingCluster implements SupervisedCluster {

    final Map<InstanceKey, Observation> members = new ConcurrentHashMap<>();
    final AtomicInteger metadataChanges = new AtomicInteger();
    final List<RecoveryRecord> resumedRecoveries = new CopyOnWriteArrayList<>();
    volatile boolean isStopped;

    @Override
    public void observe(Observation observation, Optional<Consumer<Observation>> onPublished) {
        members.put(observation.key(), observation);
        onPublished.ifPresent(callback -> callback.accept(observation));
    }

    @Override
    public void observeWrite(WriteCheckResult result) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void remove(InstanceKey server) {
        members.remove(server);
    }

    @Override
    public void metadataChanged() {
        metadataChanges.incrementAndGet();
    }

    @Override
    public void recover(RecoverCommand command) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void resume(RecoveryRecord interruptedRecovery) {
        resumedRecoveries.add(interruptedRecovery);
    }

    @Override
    public void ifIdle(Runnable action) {
        if (members.isEmpty()) {
            action.run();
        }
    }

    @Override
    public void stop() {
        isStopped = true;
    }
}
