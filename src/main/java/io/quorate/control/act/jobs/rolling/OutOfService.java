package io.quorate.control.act.jobs.rolling;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecordChange.RemoveEntry;
import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.control.act.jobs.JobContext;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.JobRef;
import io.quorate.model.RecordEntry.PendingRestart;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The tags and downtimes that a job sets. A downtime keeps a server out of the proxies, stops repairs and recoveries of
 * that server, and ranks it last in a failover. Downtimes of operators and recoveries are never replaced or ended.
 */
final class OutOfService {

    private final JobContext context;
    private final JobRef work;
    private final String label;

    OutOfService(JobContext context) {
        this.context = context;
        this.work = context.job().refOn(context.work());
        this.label = context.job().labelOn(context.work());
    }

    private ServerMetadata metadata() {
        return context.services().log().state().metadata();
    }

    void tag(InstanceKey server) throws StepFailed {
        if (!taggedServers().contains(server)) {
            store(RecordChange.put(server, metadata().recordOf(server), pendingRestart()));
        }
    }

    List<InstanceKey> taggedServers() {
        return context.services().log().state().taggedServers().stream()
                .filter(server -> metadata().recordOf(server).entries().contains(pendingRestart()))
                .toList();
    }

    void removeTags() {
        taggedServers().forEach(server -> context.commit(new RemoveEntry(server, pendingRestart())));
    }

    /** Begins or extends the job's downtime. It expires by itself if no leader continues the job. */
    void beginDowntime(InstanceKey server, Duration duration) throws StepFailed {
        Instant now = context.services().tasks().instant();
        if (!hasOtherDowntime(server)) {
            store(new MetadataChange.BeginDowntime(Downtime.ofJob(server, work, label, now, now.plus(duration))));
        }
    }

    boolean hasOtherDowntime(InstanceKey server) {
        return Optional.ofNullable(metadata().downtimes().get(server))
                .filter(downtime ->
                        downtime.isActiveAt(context.services().tasks().instant()) && !isOwn(downtime))
                .isPresent();
    }

    List<InstanceKey> downtimedServers() {
        return metadata().downtimes().values().stream()
                .filter(this::isOwn)
                .map(Downtime::key)
                .sorted()
                .toList();
    }

    void endDowntime(InstanceKey server) {
        if (downtimedServers().contains(server)) {
            context.commit(new MetadataChange.EndDowntime(server));
        }
    }

    private void store(Change change) throws StepFailed {
        if (context.commit(change) instanceof Outcome.Refused refused) {
            throw new StepFailed("the server cannot be taken out of service: " + refused.reason());
        }
    }

    private boolean isOwn(Downtime downtime) {
        return downtime.job().equals(Optional.of(work));
    }

    private PendingRestart pendingRestart() {
        return new PendingRestart(label, Optional.of(work));
    }
}
