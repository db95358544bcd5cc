package io.quorate.consensus.raft.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.quorate.consensus.raft.actor.storage.LogWriter;
import io.quorate.consensus.raft.actor.storage.SnapshotFallback;
import io.quorate.consensus.raft.actor.storage.SnapshotLoader;
import io.quorate.consensus.raft.actor.storage.SnapshotWriter;
import io.quorate.consensus.raft.actor.storage.StoredSnapshot;
import io.quorate.consensus.raft.actor.transport.RaftTransport;
import io.quorate.consensus.raft.core.RaftCore;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/**
 * Starts a {@link RaftActor}: replays the journal, then loads and restores the snapshot that the journal refers to.
 * Until then the node sends nothing and refuses requests.
 */
final class Startup<S> {

    private static final String NOT_READY = "this node is still reading its log";

    private final ActorContext<RaftActor.Command> context;
    private final RaftNodeSettings settings;
    private final StateMachine<S> machine;
    private final PublishedState<S> publishedState;
    private final RaftTransport transport;
    private final Deadlines deadlines;
    private final LogWriter.Location location;
    private final ActorRef<LogWriter.Command> logWriter;
    private final ActorRef<Applier.Command> applier;
    private final ActorRef<SnapshotWriter.Command> snapshotWriter;
    private final ActorRef<Applier.Event> applierEvents;
    private final ActorRef<SnapshotLoader.Answer> loaderReplyAdapter;

    private Startup(
            ActorContext<RaftActor.Command> context,
            RaftNodeSettings settings,
            StateMachine<S> machine,
            PublishedState<S> publishedState,
            RaftTransport transport,
            Deadlines deadlines) {
        this.context = context;
        this.deadlines = deadlines;
        this.settings = settings;
        this.machine = machine;
        this.publishedState = publishedState;
        this.transport = transport;
        this.location = new LogWriter.Location(
                settings.logName(),
                settings.node(),
                settings.journalPlugin(),
                settings.snapshotPlugin(),
                settings.dataFolder().map(folder -> folder.resolve("raft-" + settings.logName() + ".marker")));
        this.applierEvents = context.messageAdapter(Applier.Event.class, RaftActor.FromApplier::new);
        this.loaderReplyAdapter =
                context.messageAdapter(SnapshotLoader.Answer.class, RaftActor.FromSnapshotLoader::new);
        this.logWriter = LogWriter.spawn(
                context, location, context.messageAdapter(LogWriter.Event.class, RaftActor.FromLogWriter::new));
        this.applier = context.spawn(
                Applier.create(machine, publishedState, applierEvents), "applier", DispatcherSelector.sameAsParent());
        this.snapshotWriter = SnapshotWriter.spawn(context, location);
        context.watchWith(logWriter, new RaftActor.ChildStopped("Raft log writer"));
        context.watchWith(applier, new RaftActor.ChildStopped("applier"));
        context.watchWith(snapshotWriter, new RaftActor.ChildStopped("snapshot writer"));
    }

    static <S> Behavior<RaftActor.Command> create(
            RaftNodeSettings settings,
            StateMachine<S> machine,
            PublishedState<S> publishedState,
            RaftTransport transport,
            Deadlines deadlines) {
        return Behaviors.setup(
                context -> new Startup<>(context, settings, machine, publishedState, transport, deadlines).replaying());
    }

    private Behavior<RaftActor.Command> replaying() {
        return Behaviors.receive(RaftActor.Command.class)
                .onMessage(RaftActor.FromLogWriter.class, fromLogWriter -> onLogWriterEvent(fromLogWriter.event()))
                .onMessage(RaftActor.ChildStopped.class, stopped -> fail("The " + stopped.name() + " has stopped"))
                .onAnyMessage(Startup::refuse)
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    private Behavior<RaftActor.Command> onLogWriterEvent(LogWriter.Event event) {
        if (event instanceof LogWriter.Failed failed) {
            return fail(failed.reason());
        }
        LogWriter.Recovered recovered = (LogWriter.Recovered) event;
        recovered
                .warning()
                .ifPresent(warning -> context.getLog()
                        .warn(
                                "Node {} starts with a new storage identity: {}. Its votes count again"
                                        + " once the Raft cluster has admitted it",
                                settings.node(),
                                warning));
        Optional<SnapshotMeta> snapshot = recovered.durableState().snapshot();
        if (snapshot.isEmpty()) {
            return startRaftActor(recovered);
        }
        SnapshotLoader.load(context, location, snapshot.get().index(), loaderReplyAdapter);
        return restoring(recovered, snapshot.get());
    }

    /** The behavior while the snapshot is loaded and restored. */
    private Behavior<RaftActor.Command> restoring(LogWriter.Recovered recovered, SnapshotMeta meta) {
        return Behaviors.receive(RaftActor.Command.class)
                .onMessage(
                        RaftActor.FromSnapshotLoader.class,
                        fromSnapshotLoader -> onLoaded(fromSnapshotLoader.answer(), recovered, meta))
                .onMessage(RaftActor.FromApplier.class, fromApplier -> onApplierEvent(fromApplier.event(), recovered))
                .onMessage(RaftActor.FromLogWriter.class, fromLogWriter -> fail("The Raft log writer restarted"))
                .onMessage(RaftActor.ChildStopped.class, stopped -> fail("The " + stopped.name() + " has stopped"))
                .onAnyMessage(Startup::refuse)
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    private Behavior<RaftActor.Command> onLoaded(
            SnapshotLoader.Answer answer, LogWriter.Recovered recovered, SnapshotMeta meta) {
        if (answer instanceof SnapshotLoader.LoadFailed failed) {
            SnapshotLoader.loadBefore(context, location, meta.index(), loaderReplyAdapter);
            return loadingOlderSnapshot(recovered, failed);
        }
        applier.tell(new Applier.Restore(meta, ((SnapshotLoader.Loaded) answer).snapshot()));
        return Behaviors.same();
    }

    private Behavior<RaftActor.Command> loadingOlderSnapshot(
            LogWriter.Recovered recovered, SnapshotLoader.LoadFailed newestSnapshotFailure) {
        return Behaviors.receive(RaftActor.Command.class)
                .onMessage(
                        RaftActor.FromSnapshotLoader.class,
                        fromSnapshotLoader ->
                                onOlderSnapshot(fromSnapshotLoader.answer(), recovered, newestSnapshotFailure))
                .onMessage(RaftActor.ChildStopped.class, stopped -> fail("The " + stopped.name() + " has stopped"))
                .onAnyMessage(Startup::refuse)
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    private Behavior<RaftActor.Command> onOlderSnapshot(
            SnapshotLoader.Answer answer,
            LogWriter.Recovered recovered,
            SnapshotLoader.LoadFailed newestSnapshotFailure) {
        Optional<StoredSnapshot> olderSnapshot =
                answer instanceof SnapshotLoader.Loaded loaded ? Optional.of(loaded.snapshot()) : Optional.empty();
        Optional<DurableState> fallbackState = SnapshotFallback.startingState(
                recovered.durableState(),
                olderSnapshot.map(snapshot -> snapshot.content().meta()));
        if (fallbackState.isEmpty()) {
            return fail("The snapshot of entry " + newestSnapshotFailure.index()
                    + ", on which the Raft log depends, cannot be read: "
                    + newestSnapshotFailure.reason()
                    + ". No older snapshot is usable. Stop the node, move its journal away and start it again: the"
                    + " other nodes rebuild it. On a standalone node, restore the journal from a backup");
        }
        context.getLog()
                .warn(
                        "The snapshot of entry {} cannot be read: {}. This node starts from {} and"
                                + " replays the Raft log. Check its disk",
                        newestSnapshotFailure.index(),
                        newestSnapshotFailure.reason(),
                        fallbackState
                                .get()
                                .snapshot()
                                .map(meta -> "the snapshot of entry " + meta.index())
                                .orElse("an empty state"));
        logWriter.tell(new LogWriter.Rebase(fallbackState.get()));
        return switchingToFallbackState(recovered, olderSnapshot);
    }

    private Behavior<RaftActor.Command> switchingToFallbackState(
            LogWriter.Recovered recovered, Optional<StoredSnapshot> olderSnapshot) {
        return Behaviors.receive(RaftActor.Command.class)
                .onMessage(
                        RaftActor.FromLogWriter.class,
                        fromLogWriter -> onSwitchedToFallbackState(fromLogWriter.event(), recovered, olderSnapshot))
                .onMessage(RaftActor.ChildStopped.class, stopped -> fail("The " + stopped.name() + " has stopped"))
                .onAnyMessage(Startup::refuse)
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    private Behavior<RaftActor.Command> onSwitchedToFallbackState(
            LogWriter.Event event, LogWriter.Recovered recovered, Optional<StoredSnapshot> olderSnapshot) {
        if (!(event instanceof LogWriter.Rebased rebased)) {
            return fail(event instanceof LogWriter.Failed failed ? failed.reason() : "The Raft log writer restarted");
        }
        LogWriter.Recovered rebasedState =
                new LogWriter.Recovered(recovered.incarnation(), rebased.durableState(), recovered.warning());
        if (olderSnapshot.isEmpty()) {
            return startRaftActor(rebasedState);
        }
        SnapshotMeta meta = rebased.durableState().snapshot().orElseThrow();
        applier.tell(new Applier.Restore(meta, olderSnapshot.get()));
        return restoring(rebasedState, meta);
    }

    private Behavior<RaftActor.Command> onApplierEvent(Applier.Event event, LogWriter.Recovered recovered) {
        return event instanceof Applier.Failed failed ? fail(failed.reason()) : startRaftActor(recovered);
    }

    private Behavior<RaftActor.Command> startRaftActor(LogWriter.Recovered recovered) {
        RaftCore core = new RaftCore(settings.raft(), settings.node(), recovered.incarnation());
        SecureRandom random = new SecureRandom();
        PeerRouter router =
                new PeerRouter(settings, recovered.incarnation(), transport, random.nextLong(), machine::checkPeer);
        CoreDriver.Children children = new CoreDriver.Children(
                logWriter,
                applier,
                snapshotWriter,
                context.messageAdapter(SnapshotWriter.Answer.class, RaftActor.FromSnapshotWriter::new),
                applierEvents,
                index -> SnapshotLoader.load(context, location, index, loaderReplyAdapter));
        CoreDriver driver = new CoreDriver(
                settings,
                core,
                core.start(recovered.durableState(), System.nanoTime(), random.nextLong()),
                publishedState,
                children,
                router,
                new MembershipPlanner(settings, recovered.incarnation()));
        ActorRef<RaftActor.Command> self = context.getSelf();
        transport.setReceiver(message -> self.tell(new RaftActor.Inbound(message)));
        publishedState.readyFuture().complete(publishedState.view().state());
        Duration tick = settings.raft().heartbeat().dividedBy(5);
        return RaftActor.create(context, driver, deadlines, tick);
    }

    private static Behavior<RaftActor.Command> refuse(RaftActor.Command command) {
        NotProposed refusal = new NotProposed(NOT_READY);
        if (command instanceof RaftActor.Propose propose) {
            propose.answer().completeExceptionally(refusal);
        } else if (command instanceof RaftActor.ReadBarrier barrier) {
            barrier.answer().completeExceptionally(refusal);
        } else if (command instanceof RaftActor.RequestMembershipChange change) {
            change.answer().completeExceptionally(refusal);
        } else if (command instanceof RaftActor.TransferLeadership transfer) {
            transfer.answer().completeExceptionally(refusal);
        } else if (command instanceof RaftActor.TakeSnapshot takeSnapshot) {
            takeSnapshot.answer().completeExceptionally(refusal);
        }
        return Behaviors.same();
    }

    private Behavior<RaftActor.Command> fail(String reason) {
        context.getLog().error("{}", reason);
        publishedState.markStopped(reason);
        return Behaviors.stopped();
    }

    private Behavior<RaftActor.Command> onStop() {
        publishedState.markStopped("the Raft node has stopped");
        return Behaviors.same();
    }
}
