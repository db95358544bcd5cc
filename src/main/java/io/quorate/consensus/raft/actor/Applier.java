package io.quorate.consensus.raft.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.quorate.consensus.journal.StreamedSnapshot;
import io.quorate.consensus.raft.actor.storage.StoredSnapshot;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Applies batches of committed entries in order, publishes the resulting state, and then answers the waiting callers.
 * Never blocks; other components carry out any side effects of the state.
 */
final class Applier<S> extends AbstractBehavior<Applier.Command> {

    sealed interface Command {}

    /** Applies committed entries that follow the last applied entry. */
    record Apply(List<Entry> entries) implements Command {}

    /** Replaces the state with this snapshot. */
    record Restore(SnapshotMeta meta, StoredSnapshot snapshot) implements Command {}

    /** Completes {@code answer} when the proposal that was appended at this index and term is applied. */
    record AwaitProposal(long index, long term, CompletableFuture<Bytes> answer) implements Command {}

    /** Completes {@code answer} when the proposal that was forwarded to the leader with this request ID is applied. */
    record AwaitForwardedProposal(RequestId request, CompletableFuture<Bytes> answer) implements Command {}

    /** Completes {@code answer} when all entries up to the index are applied. */
    record AwaitIndex(long index, CompletableFuture<Void> answer) implements Command {}

    /** Requests the current state for a snapshot. */
    record Capture(ActorRef<Event> replyTo) implements Command {}

    /** Drops waiters that have already completed or timed out. */
    enum DropFinishedWaiters implements Command {
        INSTANCE
    }

    /** A message from the applier to its owner. */
    sealed interface Event {}

    record AppliedTo(long index) implements Event {}

    /** A captured state and its encoder. {@code meta} is empty before the first entry is applied. */
    record Captured(Optional<SnapshotMeta> meta, Supplier<StreamedSnapshot> encoder) implements Event {}

    /** An entry or snapshot could not be applied, and the applier has stopped. */
    record Failed(String reason) implements Event {}

    private record PendingProposal(long term, CompletableFuture<Bytes> answer) {}

    private record Answer(CompletableFuture<Bytes> future, Bytes result) {}

    private final AppliedState<S> appliedState;
    private final PublishedState<S> publishedState;
    private final ActorRef<Event> owner;

    private long index;
    private long term;
    private long timestampMillis;
    private Optional<Configuration> configuration = Optional.empty();
    private long configurationIndex;

    private final NavigableMap<Long, PendingProposal> proposalsByIndex = new TreeMap<>();
    private final Map<RequestId, CompletableFuture<Bytes>> proposalsByRequest = new HashMap<>();
    private final NavigableMap<Long, List<CompletableFuture<Void>>> readBarriersByIndex = new TreeMap<>();

    private Applier(
            ActorContext<Command> context,
            StateMachine<S> machine,
            PublishedState<S> publishedState,
            ActorRef<Event> owner) {
        super(context);
        this.appliedState = new AppliedState<>(machine);
        this.publishedState = publishedState;
        this.owner = owner;
    }

    static <S> Behavior<Command> create(
            StateMachine<S> machine, PublishedState<S> publishedState, ActorRef<Event> owner) {
        return Behaviors.setup(context -> new Applier<>(context, machine, publishedState, owner));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Apply.class, this::onApply)
                .onMessage(AwaitProposal.class, this::onAwaitProposal)
                .onMessage(AwaitForwardedProposal.class, this::onAwaitForwardedProposal)
                .onMessage(AwaitIndex.class, this::onAwaitIndex)
                .onMessage(Restore.class, this::onRestore)
                .onMessage(Capture.class, this::onCapture)
                .onMessage(DropFinishedWaiters.class, sweep -> onSweep())
                .build();
    }

    private Behavior<Command> onApply(Apply batch) {
        List<Answer> answers = new ArrayList<>();
        for (Entry entry : batch.entries()) {
            if (entry.index() <= index) {
                continue;
            }
            try {
                apply(entry, answers);
            } catch (RuntimeException e) {
                owner.tell(new Failed("Entry " + entry.index() + " of the log cannot be applied: " + e.getMessage()
                        + ". The state would differ from that of other nodes, so this node stops."
                        + " If every node stops at this entry, see \"quorate raft skip-entry --help\""));
                return Behaviors.stopped();
            }
        }
        publish();
        answers.forEach(answer -> answer.future().complete(answer.result()));
        completeReadBarriers();
        notifyOwner();
        return this;
    }

    private void apply(Entry entry, List<Answer> answers) {
        if (entry.index() != index + 1) {
            throw new IllegalStateException("the log has a gap after entry " + index);
        }
        Bytes result = Bytes.EMPTY;
        if (entry.content() instanceof Entry.Command command) {
            Bytes applied = appliedState.apply(command, entry.index(), Math.max(timestampMillis, entry.stampMillis()));
            result = applied;
            command.request()
                    .map(proposalsByRequest::remove)
                    .ifPresent(pendingAnswer -> answers.add(new Answer(pendingAnswer, applied)));
        } else if (entry.content() instanceof Entry.Membership membership) {
            configuration = Optional.of(membership.configuration());
            configurationIndex = entry.index();
        }
        index = entry.index();
        term = entry.term();
        timestampMillis = Math.max(timestampMillis, entry.stampMillis());
        collectAnswer(entry, result, answers);
    }

    private void collectAnswer(Entry entry, Bytes result, List<Answer> answers) {
        Map.Entry<Long, PendingProposal> pendingProposal = proposalsByIndex.firstEntry();
        if (pendingProposal != null && pendingProposal.getKey() == entry.index()) {
            proposalsByIndex.remove(entry.index());
            if (pendingProposal.getValue().term() == entry.term()) {
                answers.add(new Answer(pendingProposal.getValue().answer(), result));
            } else {
                pendingProposal
                        .getValue()
                        .answer()
                        .completeExceptionally(
                                new NotProposed("another leader took over before the proposal was committed"));
            }
        }
    }

    private void publish() {
        publishedState.publish(
                new PublishedState.View<>(appliedState.state(), index, timestampMillis, appliedState.metadata()));
        publishedState.notifyApplied();
    }

    /**
     * Completes the read barriers whose index has been applied. Call this after answering proposals: once a barrier
     * completes, its caller may assume that a proposal that is still unanswered was not in the log.
     */
    private void completeReadBarriers() {
        while (!readBarriersByIndex.isEmpty() && readBarriersByIndex.firstKey() <= index) {
            readBarriersByIndex.pollFirstEntry().getValue().forEach(barrier -> barrier.complete(null));
        }
    }

    /**
     * Must be the last action for a message. The dispatcher may schedule the owner next on this same thread, so any
     * slow work after this call would delay the owner.
     */
    private void notifyOwner() {
        owner.tell(new AppliedTo(index));
    }

    private Behavior<Command> onAwaitProposal(AwaitProposal message) {
        if (message.index() <= index) {
            message.answer()
                    .completeExceptionally(
                            new OutcomeUnclear(
                                    "the result is unknown, because the entry was applied before the caller began to wait for it"));
        } else {
            proposalsByIndex.put(message.index(), new PendingProposal(message.term(), message.answer()));
        }
        return this;
    }

    private Behavior<Command> onAwaitForwardedProposal(AwaitForwardedProposal message) {
        Optional<Bytes> storedResult = appliedState.result(message.request());
        if (storedResult.isPresent()) {
            message.answer().complete(storedResult.get());
        } else {
            proposalsByRequest.put(message.request(), message.answer());
        }
        return this;
    }

    private Behavior<Command> onAwaitIndex(AwaitIndex message) {
        if (message.index() <= index) {
            message.answer().complete(null);
        } else {
            readBarriersByIndex
                    .computeIfAbsent(message.index(), _ -> new ArrayList<>())
                    .add(message.answer());
        }
        return this;
    }

    private Behavior<Command> onRestore(Restore restore) {
        if (restore.meta().index() <= index) {
            return this;
        }
        try {
            appliedState.restore(restore.snapshot());
        } catch (RuntimeException e) {
            owner.tell(new Failed(
                    "The snapshot of entry " + restore.meta().index() + " cannot be read: " + e.getMessage()));
            return Behaviors.stopped();
        }
        index = restore.meta().index();
        term = restore.meta().term();
        timestampMillis = restore.meta().stampMillis();
        configuration = Optional.of(restore.meta().configuration());
        configurationIndex = restore.meta().configurationIndex();
        answerFromSnapshot();
        publish();
        completeReadBarriers();
        notifyOwner();
        return this;
    }

    private void answerFromSnapshot() {
        NavigableMap<Long, PendingProposal> coveredProposals = proposalsByIndex.headMap(index, true);
        coveredProposals
                .values()
                .forEach(pendingProposal -> pendingProposal
                        .answer()
                        .completeExceptionally(
                                new OutcomeUnclear("a snapshot was installed that may or may not contain the change")));
        coveredProposals.clear();
        proposalsByRequest.entrySet().removeIf(entry -> {
            Optional<Bytes> result = appliedState.result(entry.getKey());
            result.ifPresent(entry.getValue()::complete);
            return result.isPresent();
        });
    }

    private Behavior<Command> onCapture(Capture capture) {
        Optional<SnapshotMeta> meta =
                configuration.map(c -> new SnapshotMeta(index, term, timestampMillis, c, configurationIndex));
        capture.replyTo().tell(new Captured(meta, appliedState.capture(meta)));
        return this;
    }

    private Behavior<Command> onSweep() {
        proposalsByRequest.values().removeIf(CompletableFuture::isDone);
        readBarriersByIndex.values().forEach(futures -> futures.removeIf(CompletableFuture::isDone));
        return this;
    }
}
