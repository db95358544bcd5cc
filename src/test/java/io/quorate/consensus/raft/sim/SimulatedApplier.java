package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The applier of one process: its state machine, and the requests that wait for entries to be applied.
 * {@link BugInjector} injects deliberate bugs, to test that the simulation detects them.
 */
final class SimulatedApplier {

    private record PendingProposal(long term, Request request) {}

    private record PendingRead(long index, Request request) {}

    private final World world;
    private final SimulatedMachine machine;
    private final Map<Long, PendingProposal> pendingProposals = new HashMap<>();
    private List<PendingRead> pendingReads = new ArrayList<>();
    private RegisterStore store = new RegisterStore();
    private Optional<SnapshotMeta> appliedPosition = Optional.empty();
    private Optional<SnapshotMeta> previousAppliedPosition = Optional.empty();
    private Optional<Configuration> configuration = Optional.empty();
    private long configurationIndex;
    private long scheduledIndex;
    private long nextApplyTime;
    private OptionalLong restoringIndex = OptionalLong.empty();
    private List<Entry> queuedDuringRestore = new ArrayList<>();

    SimulatedApplier(World world, SimulatedMachine machine) {
        this.world = world;
        this.machine = machine;
    }

    RegisterStore store() {
        return store;
    }

    /** The index of the last applied entry. */
    long appliedIndex() {
        return appliedPosition.map(SnapshotMeta::index).orElse(0L);
    }

    /** Empty until the first entry is applied. */
    Optional<SnapshotMeta> appliedPosition() {
        return world.bugInjector().labelsSnapshotsWithPreviousIndex() ? previousAppliedPosition : appliedPosition;
    }

    /** Suspends applying until the snapshot is restored. */
    void expectRestore(SnapshotMeta meta) {
        restoringIndex = OptionalLong.of(meta.index());
        scheduledIndex = Math.max(scheduledIndex, meta.index());
    }

    void restore(SnapshotMeta meta) {
        StoredSnapshot storedSnapshot = machine.snapshot(meta.index())
                .orElseThrow(() -> new SimulationFailure(
                        "a snapshot is stored before it is restored",
                        machine.id() + " needs " + meta + ", which it did not store"));
        if (meta.index() < appliedIndex()) {
            throw new SimulationFailure(
                    "the applied index never decreases",
                    machine.id() + " restores " + meta + " after applying " + appliedIndex());
        }
        store = RegisterStore.restore(storedSnapshot.content());
        appliedPosition = Optional.of(meta);
        configuration = Optional.of(meta.configuration());
        configurationIndex = meta.configurationIndex();
        scheduledIndex = Math.max(scheduledIndex, meta.index());
        world.invariantChecker().onRestore(machine, meta, store);
        if (restoringIndex.isPresent() && restoringIndex.getAsLong() <= meta.index()) {
            restoringIndex = OptionalLong.empty();
            List<Entry> queuedEntries = queuedDuringRestore;
            queuedDuringRestore = new ArrayList<>();
            queuedEntries.forEach(this::apply);
        }
    }

    /** Applies the entries up to the given index after a simulated delay. */
    void scheduleApply(Log log, long lastIndex) {
        if (lastIndex <= scheduledIndex) {
            return;
        }
        List<Entry> entries = log.slice(scheduledIndex + 1, lastIndex);
        scheduledIndex = lastIndex;
        nextApplyTime = Math.max(nextApplyTime, world.schedule().now() + machine.applyDelay());
        machine.deliverLater(nextApplyTime - world.schedule().now(), "applies", lastIndex, raftProcess -> {
            if (restoringIndex.isPresent()) {
                queuedDuringRestore.addAll(entries);
            } else {
                entries.forEach(raftProcess.applier()::apply);
                raftProcess.reportAppliedIndex();
            }
        });
    }

    private void apply(Entry entry) {
        if (entry.index() <= appliedIndex()) {
            return;
        }
        applyOnce(entry);
        if (world.bugInjector().appliesTwice(entry.index())) {
            applyOnce(entry);
        }
    }

    private void applyOnce(Entry entry) {
        String answer = "";
        boolean isFirstApplication = false;
        if (entry.content() instanceof Entry.Command command) {
            RegisterStore.ApplyResult applyResult =
                    store.apply(entry, command, world.bugInjector().deduplicatesRequests());
            answer = applyResult.answer();
            isFirstApplication = applyResult.isFirstApplication();
        } else if (entry.content() instanceof Entry.Membership membership) {
            configuration = Optional.of(membership.configuration());
            configurationIndex = entry.index();
        }
        Configuration activeConfiguration = configuration.orElseThrow(() -> new SimulationFailure(
                "the first entry is a configuration",
                machine.id() + " applies " + entry + " before any configuration"));
        world.invariantChecker().onApply(machine, appliedIndex(), entry, store, answer, isFirstApplication);
        previousAppliedPosition = appliedPosition;
        appliedPosition = Optional.of(new SnapshotMeta(
                entry.index(), entry.term(), entry.stampMillis(), activeConfiguration, configurationIndex));
        answerProposer(entry, answer);
    }

    void awaitProposal(long index, long term, Request request) {
        if (index <= appliedIndex()) {
            throw new SimulationFailure(
                    "responses match their requests", "proposed at " + index + ", but that index was already applied");
        }
        PendingProposal replacedProposal = pendingProposals.put(index, new PendingProposal(term, request));
        if (replacedProposal != null) {
            // The earlier proposal's entry at this index was truncated, so the proposal is refused.
            replacedProposal.request().answer(new Request.Refused(Optional.empty()));
        }
    }

    private void answerProposer(Entry entry, String answer) {
        PendingProposal pendingProposal = pendingProposals.remove(entry.index());
        if (pendingProposal != null) {
            pendingProposal
                    .request()
                    .answer(
                            pendingProposal.term() == entry.term()
                                    ? new Request.Done(answer, Optional.empty())
                                    : new Request.Refused(Optional.empty()));
        }
    }

    void awaitRead(long index, Request request) {
        pendingReads.add(new PendingRead(world.bugInjector().readsWaitForApply() ? index : 0, request));
        answerReads();
    }

    void answerReads() {
        List<PendingRead> waitingReads = pendingReads;
        pendingReads = new ArrayList<>();
        for (PendingRead pendingRead : waitingReads) {
            if (pendingRead.index() <= appliedIndex()) {
                Request request = pendingRead.request();
                request.answer(
                        new Request.Done("", store.value(request.command().key())));
            } else {
                pendingReads.add(pendingRead);
            }
        }
    }
}
