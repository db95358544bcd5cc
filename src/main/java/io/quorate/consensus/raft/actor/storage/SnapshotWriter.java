package io.quorate.consensus.raft.actor.storage;

import akka.actor.Props;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.persistence.AbstractPersistentActor;
import akka.persistence.DeleteSnapshotsFailure;
import akka.persistence.DeleteSnapshotsSuccess;
import akka.persistence.Recovery;
import akka.persistence.SaveSnapshotFailure;
import akka.persistence.SaveSnapshotSuccess;
import akka.persistence.SnapshotSelectionCriteria;
import io.quorate.consensus.journal.StreamedSnapshot;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores snapshots under their Raft index, one at a time, and deletes old ones. It also encodes them, which keeps that
 * work off the latency-sensitive actors.
 */
public class SnapshotWriter extends AbstractPersistentActor {

    public sealed interface Command {}

    /** Stores a snapshot. Answered by {@link Stored} or {@link StoreFailed}. */
    public record Save(SnapshotMeta meta, Supplier<StreamedSnapshot> content, ActorRef<Answer> replyTo)
            implements Command {}

    /** Deletes the snapshots before this index. */
    public record RemoveBefore(long index) implements Command {}

    /** The result of a {@link Save}. */
    public sealed interface Answer {}

    public record Stored(SnapshotMeta meta, long bytes) implements Answer {}

    public record StoreFailed(SnapshotMeta meta, String reason) implements Answer {}

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWriter.class);

    private final LogWriter.Location location;
    private final Deque<Save> pendingSaves = new ArrayDeque<>();
    private long savingIndex;
    private long savingBytes;

    SnapshotWriter(LogWriter.Location location) {
        this.location = location;
    }

    static String persistenceId(LogWriter.Location location) {
        return "raft-sm-" + location.logName();
    }

    /** Starts the writer as a child actor, on the snapshot dispatcher. */
    public static ActorRef<Command> spawn(
            akka.actor.typed.javadsl.ActorContext<?> context, LogWriter.Location location) {
        Props props =
                Props.create(SnapshotWriter.class, () -> create(location)).withDispatcher("quorate.raft-snapshot");
        return Adapter.toTyped(Adapter.actorOf(context, props, "snapshot-writer"));
    }

    /**
     * Overrides the plugin IDs in an anonymous subclass, because Akka reads them before the constructor has set any
     * field. The variables that the subclass captures are already available at that point.
     */
    private static SnapshotWriter create(LogWriter.Location location) {
        return new SnapshotWriter(location) {
            @Override
            public String journalPluginId() {
                return location.journalPlugin();
            }

            @Override
            public String snapshotPluginId() {
                return location.snapshotPlugin();
            }
        };
    }

    @Override
    public String persistenceId() {
        return persistenceId(location);
    }

    @Override
    public Recovery recovery() {
        return Recovery.none();
    }

    /** Numbers a snapshot by the Raft index of its last entry, instead of by Akka's event count. */
    @Override
    public long snapshotSequenceNr() {
        return savingIndex;
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder().matchAny(ignored -> {}).build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Save.class, this::onSave)
                .match(
                        SaveSnapshotSuccess.class,
                        saved -> replyAndSaveNext(
                                new Stored(pendingSaves.element().meta(), savingBytes)))
                .match(
                        SaveSnapshotFailure.class,
                        failure -> replyAndSaveNext(new StoreFailed(
                                pendingSaves.element().meta(),
                                String.valueOf(failure.cause().getMessage()))))
                .match(
                        RemoveBefore.class,
                        remove -> deleteSnapshots(SnapshotSelectionCriteria.create(remove.index() - 1, Long.MAX_VALUE)))
                .match(DeleteSnapshotsSuccess.class, ignored -> {})
                .match(
                        DeleteSnapshotsFailure.class,
                        failure -> LOG.warn(
                                "Failed to delete old snapshots: {}. Retrying after the next snapshot",
                                String.valueOf(failure.cause().getMessage())))
                .build();
    }

    private void onSave(Save save) {
        pendingSaves.add(save);
        if (pendingSaves.size() == 1) {
            saveNext();
        }
    }

    private void saveNext() {
        Save save = pendingSaves.element();
        try {
            savingIndex = save.meta().index();
            StreamedSnapshot content = save.content().get();
            savingBytes = content.encoding().size();
            saveSnapshot(content);
        } catch (RuntimeException e) {
            replyAndSaveNext(new StoreFailed(save.meta(), String.valueOf(e.getMessage())));
        }
    }

    private void replyAndSaveNext(Answer answer) {
        pendingSaves.remove().replyTo().tell(answer);
        if (!pendingSaves.isEmpty()) {
            saveNext();
        }
    }

    /** Logs the cause here, because the parent actor learns only that this actor has stopped. */
    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        LOG.error("Failed to store snapshots: {}", cause.getMessage());
    }
}
