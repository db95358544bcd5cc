package io.quorate.consensus.raft.actor.storage;

import akka.actor.Props;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.persistence.AbstractPersistentActor;
import akka.persistence.Recovery;
import akka.persistence.RecoveryCompleted;
import akka.persistence.SnapshotOffer;
import akka.persistence.SnapshotSelectionCriteria;
import java.util.Optional;

/** Loads one snapshot from the store, replies and stops. */
public class SnapshotLoader extends AbstractPersistentActor {

    public sealed interface Answer {}

    public record Loaded(long index, StoredSnapshot snapshot) implements Answer {}

    public record LoadFailed(long index, String reason) implements Answer {}

    private final LogWriter.Location location;
    private final long index;
    private final SnapshotSelectionCriteria criteria;
    private final ActorRef<Answer> replyTo;
    private Optional<Loaded> loadedSnapshot = Optional.empty();

    SnapshotLoader(
            LogWriter.Location location, long index, SnapshotSelectionCriteria criteria, ActorRef<Answer> replyTo) {
        this.location = location;
        this.index = index;
        this.criteria = criteria;
        this.replyTo = replyTo;
    }

    /** Loads the snapshot with exactly this index. */
    public static void load(
            akka.actor.typed.javadsl.ActorContext<?> context,
            LogWriter.Location location,
            long index,
            ActorRef<Answer> replyTo) {
        start(context, location, index, SnapshotSelectionCriteria.create(index, Long.MAX_VALUE, index, 0), replyTo);
    }

    /** Loads the newest snapshot before this index. */
    public static void loadBefore(
            akka.actor.typed.javadsl.ActorContext<?> context,
            LogWriter.Location location,
            long index,
            ActorRef<Answer> replyTo) {
        start(context, location, index, SnapshotSelectionCriteria.create(index - 1, Long.MAX_VALUE), replyTo);
    }

    private static void start(
            akka.actor.typed.javadsl.ActorContext<?> context,
            LogWriter.Location location,
            long index,
            SnapshotSelectionCriteria criteria,
            ActorRef<Answer> replyTo) {
        Props props = Props.create(SnapshotLoader.class, () -> create(location, index, criteria, replyTo))
                .withDispatcher("quorate.raft-snapshot");
        Adapter.actorOf(context, props);
    }

    /**
     * Overrides the plugin IDs in an anonymous subclass, because Akka reads them before the constructor has set any
     * field. The variables that the subclass captures are already available at that point.
     */
    private static SnapshotLoader create(
            LogWriter.Location location, long index, SnapshotSelectionCriteria criteria, ActorRef<Answer> replyTo) {
        return new SnapshotLoader(location, index, criteria, replyTo) {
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
        return SnapshotWriter.persistenceId(location);
    }

    @Override
    public Recovery recovery() {
        return Recovery.create(criteria);
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(
                        SnapshotOffer.class,
                        offer -> loadedSnapshot = Optional.of(
                                new Loaded(offer.metadata().sequenceNr(), (StoredSnapshot) offer.snapshot())))
                .match(RecoveryCompleted.class, completed -> {
                    replyTo.tell(loadedSnapshot
                            .<Answer>map(loaded -> loaded)
                            .orElseGet(() -> new LoadFailed(index, "the snapshot does not exist")));
                    getContext().stop(getSelf());
                })
                .build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        replyTo.tell(new LoadFailed(index, String.valueOf(cause.getMessage())));
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().matchAny(ignored -> {}).build();
    }
}
