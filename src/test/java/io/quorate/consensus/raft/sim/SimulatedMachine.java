package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simulated machine with a disk, a clock and at most one process. The disk outlives the process. */
final class SimulatedMachine {

    private record QueuedEvent(String eventName, Object detail, Consumer<RaftProcess> action) {}

    /** A copy of everything on the disk. */
    record DiskCopy(Incarnation incarnation, DurableState durableState, NavigableMap<Long, StoredSnapshot> snapshots) {}

    /** A disk's content and incarnation. It is saved before a wipe, a rollback or a change of incarnation. */
    private record DiskState(Incarnation incarnation, DurableState durableState) {}

    private final World world;
    private final NodeId id;
    private final Clock clock;
    private final SeededRandom random;
    private final List<DiskState> formerDisks = new ArrayList<>();
    private Incarnation incarnation;
    private SimulatedDisk disk = new SimulatedDisk();
    private NavigableMap<Long, StoredSnapshot> snapshots = new TreeMap<>();
    private Optional<Configuration> bootstrapConfiguration = Optional.empty();
    private @Nullable RaftProcess raftProcess;
    private boolean paused;
    private List<QueuedEvent> backlog = new ArrayList<>();
    private long meanSyncTime;
    private long meanApplyTime;
    private boolean nextSyncFails;
    private long incarnationChanges;

    SimulatedMachine(World world, NodeId id) {
        this.world = world;
        this.id = id;
        this.random = new SeededRandom(world.plan().seed(), "machine " + id);
        SeededRandom clockRandom = new SeededRandom(world.plan().seed(), "clock of " + id);
        boolean hasClockDrift = world.plan().has(Fault.CLOCK_DRIFT);
        boolean hasWallClockSkew = world.plan().has(Fault.WALL_CLOCK_SKEW);
        this.clock = new Clock(
                world.schedule(),
                hasClockDrift ? clockRandom.nextDouble(0.99, 1.01) : 1,
                hasWallClockSkew ? clockRandom.between(-36_000_000, 36_000_000) : 0);
        this.incarnation = newIncarnation();
        this.meanSyncTime = world.plan().syncMillis() * Schedule.MILLI;
    }

    private Incarnation newIncarnation() {
        return new Incarnation(new UUID(random.nextLong(), random.nextLong()));
    }

    NodeId id() {
        return id;
    }

    Incarnation incarnation() {
        return incarnation;
    }

    Clock clock() {
        return clock;
    }

    SimulatedDisk disk() {
        return disk;
    }

    /** Empty while no process runs. */
    Optional<RaftProcess> process() {
        return Optional.ofNullable(raftProcess);
    }

    boolean isUp() {
        return raftProcess != null;
    }

    /** Whether the process is up and not paused. */
    boolean isRunning() {
        return raftProcess != null && !paused;
    }

    /** The current and former disk states of the given incarnation. */
    Stream<DurableState> durableStates(Incarnation wantedIncarnation) {
        return Stream.concat(Stream.of(new DiskState(incarnation, disk.durableState())), formerDisks.stream())
                .filter(diskState -> diskState.incarnation().equals(wantedIncarnation))
                .map(DiskState::durableState);
    }

    /** Lets the node bootstrap the cluster whenever its log is empty. */
    void allowBootstrap(Configuration configuration) {
        bootstrapConfiguration = Optional.of(configuration);
        deliver("may bootstrap", process -> process.bootstrap(configuration));
    }

    void start() {
        clock.boot(random.between(1, 1_000_000_000_000L));
        DurableState recoveredState = world.bugInjector().recoveredState(disk.durableState());
        RaftProcess newProcess = new RaftProcess(world, this, recoveredState, random.nextLong());
        raftProcess = newProcess;
        newProcess.scheduleNextTick();
        if (world.plan().has(Fault.ROLLBACK)) {
            newProcess.rejoin();
        }
        bootstrapConfiguration.ifPresent(newProcess::bootstrap);
    }

    /** Kills the process. A random number of the oldest unsynced write batches survive on the disk. */
    void crash() {
        if (raftProcess != null) {
            raftProcess = null;
            DurableState stateBefore = disk.durableState();
            disk.crash(random.nextInt(3));
            world.invariantChecker().onSync(this, stateBefore, disk.durableState());
        }
        paused = false;
        backlog = new ArrayList<>();
    }

    /** Replaces the disk with an empty one, under a new incarnation. */
    void wipe() {
        crash();
        formerDisks.add(new DiskState(incarnation, disk.durableState()));
        incarnation = newIncarnation();
        disk = new SimulatedDisk();
        snapshots = new TreeMap<>();
        bootstrapConfiguration = Optional.empty();
    }

    DiskCopy copyDisk() {
        return new DiskCopy(incarnation, disk.durableState(), new TreeMap<>(snapshots));
    }

    /** Restores the copy. Nothing on the disk tells the next process about the rollback. */
    void rollBack(DiskCopy copy) {
        crash();
        formerDisks.add(new DiskState(incarnation, disk.durableState()));
        disk = new SimulatedDisk(copy.durableState());
        snapshots = new TreeMap<>(copy.snapshots());
    }

    /** Gives the running process a new incarnation, after a leader reported the old one as rolled back. */
    void takeNewIncarnation() {
        SimulationFailure.check(
                formerDisks.stream().anyMatch(former -> former.incarnation().equals(incarnation)),
                "only a rolled-back node is readmitted",
                () -> id + " is told to take a new incarnation, but was not rolled back");
        formerDisks.add(new DiskState(incarnation, disk.durableState()));
        incarnation = newIncarnation();
        incarnationChanges++;
    }

    long incarnationChanges() {
        return incarnationChanges;
    }

    void pause() {
        paused = raftProcess != null;
    }

    boolean isPaused() {
        return paused;
    }

    /** Delivers all events queued during the pause, before any later event. */
    void resume() {
        paused = false;
        List<QueuedEvent> queuedEvents = backlog;
        backlog = new ArrayList<>();
        for (QueuedEvent event : queuedEvents) {
            world.trace().add("                after the pause: " + id + " " + event.eventName());
            deliver(event.eventName(), event.detail(), event.action());
            world.invariantChecker().afterEvent();
        }
    }

    void deliver(String eventName, Consumer<RaftProcess> action) {
        deliver(eventName, Schedule.NO_DETAIL, action);
    }

    void deliverLater(long delay, String eventName, Consumer<RaftProcess> action) {
        deliverLater(delay, eventName, Schedule.NO_DETAIL, action);
    }

    /** Runs the action on the process now, or when a paused process resumes. Drops it if the process is down. */
    void deliver(String eventName, Object detail, Consumer<RaftProcess> action) {
        if (paused) {
            backlog.add(new QueuedEvent(eventName, detail, action));
        } else if (raftProcess != null) {
            action.accept(raftProcess);
        }
    }

    /** Delivers the action after a delay, unless the process has crashed by then. */
    void deliverLater(long delay, String eventName, Object detail, Consumer<RaftProcess> action) {
        RaftProcess recipient = raftProcess;
        if (recipient != null) {
            world.schedule().runAfter(delay, id.text(), eventName, detail, () -> {
                if (raftProcess == recipient) {
                    deliver(eventName, detail, action);
                }
            });
        }
    }

    void receive(NodeId from, Incarnation senderIncarnation, Message message) {
        deliver("receives", message, process -> process.receive(from, senderIncarnation, message));
    }

    // --- disk ---

    void setMeanSyncTime(long meanSyncNanos) {
        meanSyncTime = meanSyncNanos;
    }

    void setMeanApplyTime(long meanNanos) {
        meanApplyTime = meanNanos;
    }

    /** Cancels a pending sync failure, and starts the process if it is down. */
    void cancelSyncFailureAndStart() {
        nextSyncFails = false;
        startIfDown();
    }

    void failNextSync() {
        nextSyncFails = true;
    }

    long applyDelay() {
        return meanApplyTime == 0 ? 0 : random.exponential(meanApplyTime);
    }

    void writeToJournal(long token, List<Write> writes) {
        disk.queue(token, world.bugInjector().writes(writes));
        if (!disk.isSyncing()) {
            sync();
        }
    }

    private void sync() {
        disk.beginSync();
        RaftProcess writer = raftProcess;
        world.schedule().runAfter(random.between(100_000, 2 * meanSyncTime), id.text(), "completes a disk sync", () -> {
            if (raftProcess == writer) {
                onSyncCompleted();
            }
        });
    }

    private void onSyncCompleted() {
        if (nextSyncFails) {
            nextSyncFails = false;
            crash();
            world.schedule().runAfter(random.exponential(Schedule.SECOND), id.text(), "restarts", this::startIfDown);
            return;
        }
        DurableState stateBefore = disk.durableState();
        long token = disk.finishSync();
        world.invariantChecker().onSync(this, stateBefore, disk.durableState());
        long oldestNeededSnapshotIndex = disk.durableState().snapshotIndex();
        deliver("persisted", token, process -> {
            if (!disk.isSyncing() && disk.hasWritesAfter(token)) {
                sync();
            }
            process.onPersisted(token);
            snapshots.headMap(oldestNeededSnapshotIndex, false).clear();
        });
    }

    void startIfDown() {
        if (raftProcess == null) {
            start();
        }
    }

    /** Stores a snapshot after a simulated delay, and then runs the callback. */
    void storeSnapshot(StoredSnapshot snapshot, Consumer<RaftProcess> callback) {
        RaftProcess writer = raftProcess;
        world.schedule()
                .runAfter(
                        random.between(100_000, 3 * meanSyncTime),
                        id.text(),
                        "stores a snapshot",
                        snapshot.meta().index(),
                        () -> {
                            if (raftProcess == writer) {
                                snapshots.put(snapshot.meta().index(), snapshot);
                                deliver("stores a snapshot", snapshot.meta().index(), callback);
                            }
                        });
    }

    Optional<StoredSnapshot> snapshot(long index) {
        return Optional.ofNullable(snapshots.get(index));
    }
}
