package io.quorate.consensus.raft.actor.storage;

import akka.actor.Props;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.persistence.AbstractPersistentActor;
import akka.persistence.DeleteMessagesFailure;
import akka.persistence.DeleteMessagesSuccess;
import akka.persistence.RecoveryCompleted;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the journal of the Raft log. Replays it once, then writes one batch at a time and acknowledges each batch when
 * it is on disk. A batch is one event, and therefore one transaction. The parent actor sends the next batch only after
 * the previous acknowledgement.
 *
 * <p>This is a classic actor, because typed actors cannot delete events up to an exact sequence number
 * (docs/internals/adr/0008); callers see a typed reference. The writer stops on any storage failure, because the
 * durable state is then unknown.
 */
public class LogWriter extends AbstractPersistentActor {

    public sealed interface Command {}

    /** A batch to store atomically; {@link Written} echoes its token. Send only after the previous acknowledgement. */
    public record Append(long token, List<Write> writes) implements Command {
        public Append {
            writes = List.copyOf(writes);
        }
    }

    /**
     * Falls back to an older snapshot, or to no snapshot, because the newest snapshot is unreadable. Send only after
     * {@link Recovered} and before the first batch. Answered by {@link Rebased}.
     */
    public record Rebase(DurableState fallbackState) implements Command {}

    /**
     * Assigns the journal to a new incarnation (storage identity) of this node. May be sent while a batch is being
     * written, and is not answered.
     */
    public record RenewIncarnation(Incarnation incarnation) implements Command {}

    /** A message from the log writer to its owner. */
    public sealed interface Event {}

    /**
     * The first event, sent when the journal has been replayed.
     *
     * @param warning why the node has a new incarnation: the journal was cloned or restored from a backup
     */
    public record Recovered(Incarnation incarnation, DurableState durableState, Optional<String> warning)
            implements Event {}

    /** The {@link Rebase} is on disk. */
    public record Rebased(DurableState durableState) implements Event {}

    /** All batches up to this token are on disk. */
    public record Written(long token) implements Event {}

    /** The journal failed, and the writer has stopped. */
    public record Failed(String reason) implements Event {}

    /**
     * Where a node's log is stored.
     *
     * @param logName part of the persistence ID. The node ID is deliberately not part of that ID, so that a node reads
     *     a journal that was copied from another node and detects the copy
     * @param journalPlugin the configuration path of the Akka Persistence journal
     * @param markerFile the {@link JournalMarker} file; empty if there is no data directory
     */
    public record Location(
            String logName, NodeId node, String journalPlugin, String snapshotPlugin, Optional<Path> markerFile) {}

    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private final Location location;
    private final ActorRef<Event> owner;
    private final Replay replay = new Replay();
    private DurableState durableState = DurableState.EMPTY;
    private JournalEvent.@Nullable Identity identity;
    private JournalEventIndex eventIndex = new JournalEventIndex();

    LogWriter(Location location, ActorRef<Event> owner) {
        this.location = location;
        this.owner = owner;
    }

    /** Starts the writer as a child actor, on its own dispatcher. */
    public static ActorRef<Command> spawn(
            akka.actor.typed.javadsl.ActorContext<?> context, Location location, ActorRef<Event> owner) {
        Props props =
                Props.create(LogWriter.class, () -> create(location, owner)).withDispatcher("quorate.raft-writer");
        akka.actor.ActorRef ref = Adapter.actorOf(context, props, "log-writer");
        return Adapter.toTyped(ref);
    }

    /**
     * Overrides the plugin IDs in an anonymous subclass, because Akka reads them before the constructor has set any
     * field. The variables that the subclass captures are already available at that point.
     */
    private static LogWriter create(Location location, ActorRef<Event> owner) {
        return new LogWriter(location, owner) {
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
        return "raft-log-" + location.logName();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(JournalEvent.class, event -> replay.apply(event, lastSequenceNr()))
                .match(RecoveryCompleted.class, completed -> onReplayed())
                .build();
    }

    private void onReplayed() {
        durableState = replay.result();
        eventIndex = replay.eventIndex();
        Optional<JournalEvent.Identity> storedIdentity = replay.identity();
        Optional<String> warning = storedIdentity.flatMap(this::reasonToSuspectDataLoss);
        if (storedIdentity.isPresent() && warning.isEmpty()) {
            identity = storedIdentity.get();
            writeMarker();
            owner.tell(new Recovered(storedIdentity.get().incarnation(), durableState, Optional.empty()));
            return;
        }
        JournalEvent.Identity newIdentity =
                new JournalEvent.Identity(location.node(), new Incarnation(UUID.randomUUID()));
        // The previous incarnation may have voted in this term. Recording a vote for this node itself prevents a second
        // vote for another candidate.
        List<Write> selfVote = durableState.term() == 0
                ? List.of()
                : List.of(new Write.HardState(durableState.term(), Optional.of(location.node())));
        persist(new JournalEvent(Optional.of(newIdentity), selfVote, Optional.empty()), event -> {
            identity = newIdentity;
            durableState = new DurableState(
                    durableState.term(),
                    durableState.term() == 0 ? Optional.empty() : Optional.of(location.node()),
                    durableState.snapshot(),
                    durableState.log());
            writeMarker();
            owner.tell(new Recovered(newIdentity.incarnation(), durableState, warning));
        });
    }

    /**
     * The reason to suspect that this journal has lost votes or acknowledged entries; empty if there is none. The
     * content of a suspect journal is still usable.
     */
    private Optional<String> reasonToSuspectDataLoss(JournalEvent.Identity storedIdentity) {
        if (!storedIdentity.node().equals(location.node())) {
            return Optional.of("the journal belongs to node " + storedIdentity.node()
                    + ": it was copied, or this node was renamed");
        }
        Optional<JournalMarker> marker = location.markerFile().flatMap(JournalMarker::read);
        if (marker.isEmpty() || isOnlyVoter()) {
            return Optional.empty();
        }
        if (!marker.get().incarnation().equals(storedIdentity.incarnation())) {
            return Optional.of("the journal's storage identity has changed: it was replaced or restored");
        }
        return marker.get().lastIndex() > durableState.snapshotIndex()
                ? Optional.of("the journal had reached entry " + marker.get().lastIndex()
                        + " but is now behind that entry: it was restored from a backup")
                : Optional.empty();
    }

    /**
     * Whether this node is the only voter. The only voter keeps its incarnation after a restore, because no other node
     * relied on its lost writes, and no other node could admit a new incarnation.
     */
    private boolean isOnlyVoter() {
        return configuration()
                .filter(configuration -> configuration.voters().size() == 1 && configuration.isVoter(location.node()))
                .isPresent();
    }

    private Optional<Configuration> configuration() {
        for (long index = durableState.log().lastIndex();
                index >= durableState.log().firstIndex();
                index--) {
            if (durableState.log().entry(index).content() instanceof Entry.Membership membership) {
                return Optional.of(membership.configuration());
            }
        }
        return durableState.snapshot().map(SnapshotMeta::configuration);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Append.class, this::onAppend)
                .match(Rebase.class, this::onRebase)
                .match(RenewIncarnation.class, this::onRenewIncarnation)
                .match(
                        DeleteMessagesSuccess.class,
                        deletion -> LOG.debug("Journal trimmed to {}", deletion.toSequenceNr()))
                .match(
                        DeleteMessagesFailure.class,
                        failure -> LOG.warn(
                                "Failed to delete old journal events: {}. Retrying after the next snapshot",
                                String.valueOf(failure.cause().getMessage())))
                .build();
    }

    private void onAppend(Append append) {
        for (Write write : append.writes()) {
            durableState = durableState.with(write);
        }
        boolean shouldTrim = append.writes().stream().anyMatch(LogWriter::needsCheckpoint);
        Optional<JournalEvent.Checkpoint> checkpoint = shouldTrim ? Optional.of(checkpoint()) : Optional.empty();
        persist(new JournalEvent(Optional.empty(), append.writes(), checkpoint), event -> {
            eventIndex.record(
                    append.writes(), lastSequenceNr(), durableState.log().isEmpty());
            owner.tell(new Written(append.token()));
            checkpoint.ifPresent(this::trim);
        });
    }

    /** Updates the marker file first: if it stayed ahead of the journal, the journal would look like a backup. */
    private void onRebase(Rebase rebase) {
        durableState = rebase.fallbackState();
        writeMarker();
        persist(
                new JournalEvent(Optional.empty(), List.of(), Optional.of(checkpoint())),
                event -> owner.tell(new Rebased(durableState)));
    }

    private void onRenewIncarnation(RenewIncarnation renewal) {
        JournalEvent.Identity newIdentity = new JournalEvent.Identity(location.node(), renewal.incarnation());
        persist(new JournalEvent(Optional.of(newIdentity), List.of(), Optional.empty()), event -> {
            identity = newIdentity;
            writeMarker();
        });
    }

    private static boolean needsCheckpoint(Write write) {
        return write instanceof Write.Compact || write instanceof Write.Install;
    }

    private JournalEvent.Checkpoint checkpoint() {
        if (identity == null) {
            throw new IllegalStateException("a batch of writes arrived before the journal was replayed");
        }
        return new JournalEvent.Checkpoint(
                identity,
                durableState.term(),
                durableState.votedFor(),
                durableState.snapshot(),
                durableState.log().firstIndex(),
                durableState.log().termAt(durableState.log().baseIndex()).orElse(0),
                durableState.log().lastIndex());
    }

    /** Deletes the journal events that precede the oldest Raft log entry that is still needed. */
    private void trim(JournalEvent.Checkpoint checkpoint) {
        writeMarker();
        long firstNeededSequenceNr = eventIndex.firstNeededSequenceNr(checkpoint, lastSequenceNr());
        if (firstNeededSequenceNr > 1) {
            deleteMessages(firstNeededSequenceNr - 1);
        }
    }

    private void writeMarker() {
        long snapshotIndex = durableState.snapshot().map(SnapshotMeta::index).orElse(0L);
        JournalEvent.Identity currentIdentity = identity;
        if (currentIdentity != null) {
            location.markerFile()
                    .ifPresent(file -> new JournalMarker(currentIdentity.incarnation(), snapshotIndex).write(file));
        }
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        fail("The Raft journal cannot be read: " + cause.getMessage(), cause);
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long seqNr) {
        fail("The Raft journal cannot be written: " + cause.getMessage(), cause);
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long seqNr) {
        fail("The Raft journal rejected a batch of writes: " + cause.getMessage(), cause);
        // Akka would continue after a rejection, but the core already depends on this batch.
        throw new IllegalStateException("the Raft journal rejected a batch of writes", cause);
    }

    private void fail(String reason, Throwable cause) {
        LOG.debug("Stopping the Raft log writer", cause);
        owner.tell(new Failed(reason));
    }

    @Override
    public void preRestart(Throwable reason, Optional<Object> message) {
        fail("The Raft log writer failed: " + reason.getMessage(), reason);
        throw new IllegalStateException("the Raft log writer must not be restarted", reason);
    }
}
