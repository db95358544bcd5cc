package io.quorate.app.command;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.quorate.app.settings.JournalSettingsMapper;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.actor.storage.LogWriter;
import io.quorate.consensus.raft.actor.storage.SnapshotLoader;
import io.quorate.consensus.raft.actor.storage.StoredSnapshot;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Gives offline commands access to the journal of a stopped node. The journal is opened in the same way as the node
 * opens it, so the journal's lock prevents access while the node is running. All methods block.
 */
final class StoppedNode implements AutoCloseable {

    private static final long TIMEOUT_SECONDS = 120;

    /** Work that runs in the guardian (the root actor), because it needs an actor context. */
    private interface Task {
        void run(ActorContext<Task> context, ActorRef<LogWriter.Command> writer);
    }

    private final RaftNodeSettings settings;
    private final ActorSystem<Task> system;
    private final CompletableFuture<LogWriter.Recovered> journalRecovered;
    private final CompletableFuture<Long> writeCompleted;
    private final CompletableFuture<SnapshotLoader.Answer> snapshotLoaded = new CompletableFuture<>();

    private StoppedNode(Configuration configuration) {
        settings = RaftSettingsMapper.settings(configuration);
        journalRecovered = new CompletableFuture<>();
        writeCompleted = new CompletableFuture<>();
        system = ActorSystem.create(
                guardianBehavior(),
                "quorate-recover",
                JournalSettingsMapper.config(configuration).withFallback(ConfigFactory.load()));
    }

    static StoppedNode open(Configuration configuration) {
        StoppedNode node = new StoppedNode(configuration);
        await(node.journalRecovered);
        return node;
    }

    private Behavior<Task> guardianBehavior() {
        return Behaviors.setup(context -> {
            ActorRef<LogWriter.Command> writer = LogWriter.spawn(
                    context, location(), messageAdapter(context, LogWriter.Event.class, this::onWriterEvent));
            return Behaviors.receiveMessage(task -> {
                task.run(context, writer);
                return Behaviors.same();
            });
        });
    }

    private static <T> ActorRef<T> messageAdapter(ActorContext<Task> guardian, Class<T> type, Consumer<T> action) {
        return guardian.messageAdapter(type, message -> (context, writer) -> action.accept(message));
    }

    private LogWriter.Location location() {
        return new LogWriter.Location(
                settings.logName(),
                settings.node(),
                settings.journalPlugin(),
                settings.snapshotPlugin(),
                settings.dataFolder().map(folder -> folder.resolve("raft-" + settings.logName() + ".marker")));
    }

    /** The journal as it was when it was opened. */
    DurableState durableState() {
        return await(journalRecovered).durableState();
    }

    /** Loads the snapshot that precedes the first log entry; empty if there is no snapshot. */
    Optional<StoredSnapshot> snapshot() {
        return durableState().snapshot().map(meta -> {
            system.tell((context, writer) -> SnapshotLoader.load(
                    context,
                    location(),
                    meta.index(),
                    messageAdapter(context, SnapshotLoader.Answer.class, snapshotLoaded::complete)));
            SnapshotLoader.Answer loadResult = await(snapshotLoaded);
            if (loadResult instanceof SnapshotLoader.LoadFailed loadFailure) {
                throw new IllegalStateException("the snapshot of entry " + meta.index() + " cannot be read: "
                        + loadFailure.reason() + ". Rebuild this node from the others");
            }
            return ((SnapshotLoader.Loaded) loadResult).snapshot();
        });
    }

    /** Makes the writes durable in one transaction. Call at most once per instance. */
    void write(List<Write> writes) {
        system.tell((context, writer) -> writer.tell(new LogWriter.Append(1, writes)));
        await(writeCompleted);
    }

    private void onWriterEvent(LogWriter.Event event) {
        if (event instanceof LogWriter.Recovered recoveredJournal) {
            journalRecovered.complete(recoveredJournal);
        } else if (event instanceof LogWriter.Written writtenEvent) {
            writeCompleted.complete(writtenEvent.token());
        } else if (event instanceof LogWriter.Failed failed) {
            IllegalStateException failure = new IllegalStateException(failed.reason());
            journalRecovered.completeExceptionally(failure);
            writeCompleted.completeExceptionally(failure);
        }
    }

    /** Describes the journal's contents, and what {@code quorate raft recover} would lose. */
    String describe() {
        DurableState durableState = await(journalRecovered).durableState();
        String members = membership(durableState)
                .map(configuration -> configuration.members().stream()
                        .map(member -> member.id().text())
                        .collect(Collectors.joining(", ")))
                .orElse("(none)");
        return """
                Node %s holds entries up to %d of term %d; its Raft cluster has the members %s.

                The node becomes the only member of a NEW Raft cluster. Entries committed after entry %d are LOST,
                and uncommitted entries in this log take effect. Choose the node whose last entry has the highest
                term, and then the highest index.

                Never start the other nodes with their old journals: empty their RaftDataDir, start them, and add
                them with "quorate raft add".
                """.formatted(
                        settings.node(),
                        durableState.log().lastIndex(),
                        durableState.log().lastTerm(),
                        members,
                        durableState.log().lastIndex());
    }

    private static Optional<io.quorate.consensus.raft.core.membership.Configuration> membership(
            DurableState durableState) {
        for (long index = durableState.log().lastIndex();
                index >= durableState.log().firstIndex();
                index--) {
            if (durableState.log().entry(index).content() instanceof Entry.Membership membership) {
                return Optional.of(membership.configuration());
            }
        }
        return durableState.snapshot().map(SnapshotMeta::configuration);
    }

    /** Makes this node the only member of a new Raft cluster. Returns the operator's next steps. */
    String forceNewCluster() {
        LogWriter.Recovered recoveredJournal = await(journalRecovered);
        DurableState durableState = recoveredJournal.durableState();
        if (membership(durableState).isEmpty()) {
            throw new IllegalStateException("this node's journal is empty: there is nothing to recover from");
        }
        long term = Math.max(durableState.term(), durableState.log().lastTerm()) + 1;
        long index = durableState.log().lastIndex() + 1;
        RaftClusterId clusterId = new RaftClusterId(UUID.randomUUID());
        Member self = new Member(
                settings.node(), Optional.of(recoveredJournal.incarnation()), Suffrage.VOTER, 0, settings.labels());
        Entry entry = new Entry(
                index,
                term,
                Math.max(durableState.lastStampMillis(), System.currentTimeMillis()),
                new Entry.Membership(
                        new io.quorate.consensus.raft.core.membership.Configuration(clusterId, List.of(self))));
        write(List.of(
                new Write.HardState(term, Optional.of(settings.node())), new Write.Splice(index, List.of(entry))));
        return "Done: Raft cluster " + clusterId + ", member " + settings.node()
                + ". Start this node; when it is the leader, empty the RaftDataDir of each other node, start it,"
                + " and add it with \"quorate raft add HOST:PORT\".";
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
