package io.quorate.consensus.journal;

import akka.actor.ActorRef;
import akka.actor.Props;
import akka.persistence.AbstractPersistentActor;
import akka.persistence.DeleteMessagesSuccess;
import akka.persistence.SaveSnapshotSuccess;
import akka.persistence.SnapshotOffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A classic persistent actor that collects texts. It replies to {@code Add} with each stored text, and to
 * {@code "list"} with all texts. It sends {@code "done"} to the listener when a {@code "snapshot"} or
 * {@code "delete-events"} command has completed.
 */
final class ClassicTextCollector extends AbstractPersistentActor {

    record Add(List<String> texts, boolean async) {}

    record PersistUnserializable(Object event) {}

    private final String id;
    private final ActorRef listener;
    private final List<String> texts = new ArrayList<>();

    private ClassicTextCollector(String id, ActorRef listener) {
        this.id = id;
        this.listener = listener;
    }

    /** The listener receives {@code "ready"} after recovery, and the reason for any failure or rejection. */
    static Props props(String id, ActorRef listener) {
        return Props.create(ClassicTextCollector.class, () -> new ClassicTextCollector(id, listener));
    }

    @Override
    public String persistenceId() {
        return id;
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(String.class, texts::add)
                .match(SnapshotOffer.class, offer -> {
                    texts.clear();
                    texts.addAll(((String) offer.snapshot()).lines().toList());
                })
                .match(akka.persistence.RecoveryCompleted.class, ignored -> listener.tell("ready", getSelf()))
                .build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Add.class, this::add)
                .match(
                        PersistUnserializable.class,
                        command -> persist(command.event(), ignored -> listener.tell("stored", getSelf())))
                .matchEquals("list", command -> getSender().tell(List.copyOf(texts), getSelf()))
                .matchEquals("snapshot", command -> saveSnapshot(String.join("\n", texts)))
                .matchEquals("delete-events", command -> deleteMessages(lastSequenceNr()))
                .match(SaveSnapshotSuccess.class, success -> listener.tell("done", getSelf()))
                .match(DeleteMessagesSuccess.class, success -> listener.tell("done", getSelf()))
                .build();
    }

    private void add(Add add) {
        ActorRef sender = getSender();
        akka.japi.Procedure<String> onPersisted = text -> {
            texts.add(text);
            sender.tell(text, getSelf());
        };
        if (add.async()) {
            persistAllAsync(add.texts(), onPersisted);
        } else {
            persistAll(add.texts(), onPersisted);
        }
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long seqNr) {
        listener.tell("rejected: " + cause.getMessage(), getSelf());
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long seqNr) {
        listener.tell("failed: " + cause.getMessage(), getSelf());
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        listener.tell("not recovered: " + cause.getMessage(), getSelf());
    }
}
