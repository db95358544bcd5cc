package io.quorate.raft.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.quorate.raft.actor.storage.LogWriter;
import io.quorate.raft.actor.storage.SnapshotFallback;
import io.quorate.raft.actor.storage.SnapshotLoader;
import io.quorate.raft.actor.storage.SnapshotWriter;
import io.quorate.raft.actor.storage.StoredSnapshot;
import io.quorate.raft.actor.transport.RaftTransport;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.log.DurableState;
import io.quorate.raft.core.log.SnapshotMeta;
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
    private final PublishedState<S> published;
    private final RaftTransport transport;
    private final Deadlines deadlines;
    private final LogWriter.Location location;
    private final ActorRef<LogWriter.Command> logWriter;
    private final ActorRef<Applier.Command> applier;
    private final ActorRef<SnapshotWriter.Command> snapshotWriter;
    private final ActorRef<Applier.Event> applierEvents;
    private final ActorRef<SnapshotLoader.Answer> loaderAnswers;

    private Startup(
            ActorContext<RaftActor.Command> context,
            RaftNodeSettings settings,
            StateMachine<S> machine,
            PublishedState<S> published,
            RaftTransport transport,
            Deadlines deadlines) {
        this.context = context;
        this.deadlines = deadlines;
        this.settings = settings;
        this.published = published;
        this.transport = transport;
        this.location = new LogWriter.Location(
                settings.logName(),
                settings.node(),
                settings.journalPlugin(),
                settings.snapshotPlugin(),
                settings.dataFolder().map(folder -> folder.resolve("raft-" + settings.logName() + ".marker")));
        this.applierEvents = context.messageAdapter(Applier.Event.class, RaftActor.FromApplier::new);
        this.loaderAnswers = context.messageAdapter(SnapshotLoader.Answer.class, RaftActor.FromSnapshotLoader::new);
        this.logWriter = LogWriter.spawn(
                context, location, context.messageAdapter(LogWriter.Event.class, RaftActor.FromLogWriter::new));
        this.applier = context.spawn(
                Applier.create(machine, published, applierEvents), "applier", DispatcherSelector.sameAsParent());
        this.snapshotWriter = SnapshotWriter.spawn(context, location);
        context.watchWith(logWriter, new RaftActor.ChildStopped("Raft log writer"));
        context.watchWith(applier, new RaftActor.ChildStopped("applier"));
        context.watchWith(snapshotWriter, new RaftActor.ChildStopped("snapshot writer"));
    }

    static <S> Behavior<RaftActor.Command> create(
            RaftNodeSettings settings,
            StateMachine<S> machine,
            PublishedState<S> published,
            RaftTransport transport,
            Deadlines deadlines) {
        return Behaviors.setup(
                context -> new Startup<>(context, settings, machine, published, transport, deadlines).replaying());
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
                .ifPresent(note -> context.getLog()
                        .warn(
                                "Node {} starts with a new storage identity: {}. Its votes count again"
                                        + " once the Raft cluster has admitted it",
                                settings.node(),
                                note));
        Optional<SnapshotMeta> snapshot = recovered.durable().snapshot();
        if (snapshot.isEmpty()) {
            return run(recovered);
        }
        SnapshotLoader.load(context, location, snapshot.get().index(), loaderAnswers);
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
        if (answer instanceof SnapshotLoader.NotLoaded failed) {
            SnapshotLoader.loadBefore(context, location, meta.index(), loaderAnswers);
            return loadingOlderSnapshot(recovered, failed);
        }
        applier.tell(new Applier.Restore(meta, ((SnapshotLoader.Loaded) answer).snapshot()));
        return Behaviors.same();
    }

    private Behavior<RaftActor.Command> loadingOlderSnapshot(
            LogWriter.Recovered recovered, SnapshotLoader.NotLoaded newest) {
        return Behaviors.receive(RaftActor.Command.class)
                .onMessage(
                        RaftActor.FromSnapshotLoader.class,
                        fromSnapshotLoader -> onOlderSnapshot(fromSnapshotLoader.answer(), recovered, newest))
                .onMessage(RaftActor.ChildStopped.class, stopped -> fail("The " + stopped.name() + " has stopped"))
                .onAnyMessage(Startup::refuse)
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    private Behavior<RaftActor.Command> onOlderSnapshot(
            SnapshotLoader.Answer answer, LogWriter.Recovered recovered, SnapshotLoader.NotLoaded newest) {
        Optional<StoredSnapshot> older =
                answer instanceof SnapshotLoader.Loaded loaded ? Optional.of(loaded.snapshot()) : Optional.empty();
        Optional<DurableState> start = SnapshotFallback.of(
                recovered.durable(), older.map(snapshot -> snapshot.content().meta()));
        if (start.isEmpty()) {
            return fail("The snapshot of entry " + newest.index() + ", on which the Raft log depends, cannot be read: "
                    + newest.reason()
                    + ". No older snapshot is usable. Stop the node, move its journal away and start it again: the"
                    + " other nodes rebuild it. On a standalone node, restore the journal from a backup");
        }
        context.getLog()
                .warn(
                        "The snapshot of entry {} cannot be read: {}. This node starts from {} and"
                                + " replays the Raft log. Check its disk",
                        newest.index(),
                        newest.reason(),
                        start.get()
                                .snapshot()
                                .map(meta -> "the snapshot of entry " + meta.index())
                                .orElse("an empty state"));
        logWriter.tell(new LogWriter.Rebase(start.get()));
        return rebasing(recovered, older);
    }

    private Behavior<RaftActor.Command> rebasing(LogWriter.Recovered recovered, Optional<StoredSnapshot> older) {
        return Behaviors.receive(RaftActor.Command.class)
                .onMessage(
                        RaftActor.FromLogWriter.class,
                        fromLogWriter -> onRebased(fromLogWriter.event(), recovered, older))
                .onMessage(RaftActor.ChildStopped.class, stopped -> fail("The " + stopped.name() + " has stopped"))
                .onAnyMessage(Startup::refuse)
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    private Behavior<RaftActor.Command> onRebased(
            LogWriter.Event event, LogWriter.Recovered recovered, Optional<StoredSnapshot> older) {
        if (!(event instanceof LogWriter.Rebased rebased)) {
            return fail(event instanceof LogWriter.Failed failed ? failed.reason() : "The Raft log writer restarted");
        }
        LogWriter.Recovered start =
                new LogWriter.Recovered(recovered.incarnation(), rebased.durable(), recovered.warning());
        if (older.isEmpty()) {
            return run(start);
        }
        SnapshotMeta meta = rebased.durable().snapshot().orElseThrow();
        applier.tell(new Applier.Restore(meta, older.get()));
        return restoring(start, meta);
    }

    private Behavior<RaftActor.Command> onApplierEvent(Applier.Event event, LogWriter.Recovered recovered) {
        return event instanceof Applier.Failed failed ? fail(failed.reason()) : run(recovered);
    }

    private Behavior<RaftActor.Command> run(LogWriter.Recovered recovered) {
        RaftCore core = new RaftCore(settings.raft(), settings.node(), recovered.incarnation());
        SecureRandom random = new SecureRandom();
        PeerRouter router = new PeerRouter(settings, recovered.incarnation(), transport, random.nextLong());
        CoreDriver.Children children = new CoreDriver.Children(
                logWriter,
                applier,
                snapshotWriter,
                context.messageAdapter(SnapshotWriter.Answer.class, RaftActor.FromSnapshotWriter::new),
                applierEvents,
                index -> SnapshotLoader.load(context, location, index, loaderAnswers));
        CoreDriver driver = new CoreDriver(
                settings,
                core,
                core.start(recovered.durable(), System.nanoTime(), random.nextLong()),
                published,
                children,
                router,
                new MembershipPlanner(settings, recovered.incarnation()));
        ActorRef<RaftActor.Command> self = context.getSelf();
        transport.receive(message -> self.tell(new RaftActor.Inbound(message)));
        published.ready().complete(published.view().state());
        Duration tick = settings.raft().heartbeat().dividedBy(5);
        return RaftActor.create(context, driver, deadlines, tick);
    }

    private static Behavior<RaftActor.Command> refuse(RaftActor.Command command) {
        NotProposed refusal = new NotProposed(NOT_READY);
        if (command instanceof RaftActor.Propose propose) {
            propose.answer().completeExceptionally(refusal);
        } else if (command instanceof RaftActor.Barrier barrier) {
            barrier.answer().completeExceptionally(refusal);
        } else if (command instanceof RaftActor.Change change) {
            change.answer().completeExceptionally(refusal);
        } else if (command instanceof RaftActor.Transfer transfer) {
            transfer.answer().completeExceptionally(refusal);
        } else if (command instanceof RaftActor.TakeSnapshot take) {
            take.answer().completeExceptionally(refusal);
        }
        return Behaviors.same();
    }

    private Behavior<RaftActor.Command> fail(String reason) {
        context.getLog().error("{}", reason);
        published.markStopped(reason);
        return Behaviors.stopped();
    }

    private Behavior<RaftActor.Command> onStop() {
        published.markStopped("the Raft node has stopped");
        return Behaviors.same();
    }
}
