package io.quorate.raft.sim;

import io.quorate.raft.core.log.Entry;
import io.quorate.raft.core.log.Log;
import io.quorate.raft.core.log.SnapshotMeta;
import io.quorate.raft.core.membership.Configuration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The applier of one process: its state machine, and the requests that wait for entries to be applied. */
final class Application {

    private record PendingProposal(long term, Request request) {}

    private record PendingRead(long index, Request request) {}

    private final World world;
    private final SimulatedMachine machine;
    private final Map<Long, PendingProposal> pendingProposals = new HashMap<>();
    private List<PendingRead> pendingReads = new ArrayList<>();
    private RegisterStore store = new RegisterStore();
    private Optional<SnapshotMeta> position = Optional.empty();
    private Optional<SnapshotMeta> positionBefore = Optional.empty();
    private Optional<Configuration> configuration = Optional.empty();
    private long configurationIndex;
    private long scheduledIndex;
    private long appliesAt;
    private OptionalLong restoringIndex = OptionalLong.empty();
    private List<Entry> queuedDuringRestore = new ArrayList<>();

    Application(World world, SimulatedMachine machine) {
        this.world = world;
        this.machine = machine;
    }

    RegisterStore store() {
        return store;
    }

    /** The index of the last applied entry. */
    long index() {
        return position.map(SnapshotMeta::index).orElse(0L);
    }

    /** Empty until the first entry is applied. */
    Optional<SnapshotMeta> position() {
        return world.tampering().labelsSnapshotsWithPreviousIndex() ? positionBefore : position;
    }

    /** Suspends applying until the snapshot is restored. */
    void expectRestore(SnapshotMeta meta) {
        restoringIndex = OptionalLong.of(meta.index());
        scheduledIndex = Math.max(scheduledIndex, meta.index());
    }

    void restore(SnapshotMeta meta) {
        StoredSnapshot stored = machine.snapshot(meta.index())
                .orElseThrow(() -> new SimulationFailure(
                        "a snapshot is stored before it is restored",
                        machine.id() + " needs " + meta + ", which it did not store"));
        if (meta.index() < index()) {
            throw new SimulationFailure(
                    "the applied index never decreases",
                    machine.id() + " restores " + meta + " after applying " + index());
        }
        store = RegisterStore.restore(stored.content());
        position = Optional.of(meta);
        configuration = Optional.of(meta.configuration());
        configurationIndex = meta.configurationIndex();
        scheduledIndex = Math.max(scheduledIndex, meta.index());
        world.rules().onRestore(machine, meta, store);
        if (restoringIndex.isPresent() && restoringIndex.getAsLong() <= meta.index()) {
            restoringIndex = OptionalLong.empty();
            List<Entry> waiting = queuedDuringRestore;
            queuedDuringRestore = new ArrayList<>();
            waiting.forEach(this::apply);
        }
    }

    /** Applies the entries up to the given index after a simulated delay. */
    void schedule(Log log, long to) {
        if (to <= scheduledIndex) {
            return;
        }
        List<Entry> entries = log.slice(scheduledIndex + 1, to);
        scheduledIndex = to;
        appliesAt = Math.max(appliesAt, world.schedule().now() + machine.applyDelay());
        machine.deliverLater(appliesAt - world.schedule().now(), "applies", to, running -> {
            if (restoringIndex.isPresent()) {
                queuedDuringRestore.addAll(entries);
            } else {
                entries.forEach(running.application()::apply);
                running.reportAppliedIndex();
            }
        });
    }

    private void apply(Entry entry) {
        if (entry.index() <= index()) {
            return;
        }
        applyOnce(entry);
        if (world.tampering().appliesTwice(entry.index())) {
            applyOnce(entry);
        }
    }

    private void applyOnce(Entry entry) {
        String answer = "";
        boolean isFirstApplication = false;
        if (entry.content() instanceof Entry.Command command) {
            RegisterStore.Applied applied =
                    store.apply(entry, command, world.tampering().remembersRequests());
            answer = applied.answer();
            isFirstApplication = applied.first();
        } else if (entry.content() instanceof Entry.Membership membership) {
            configuration = Optional.of(membership.configuration());
            configurationIndex = entry.index();
        }
        Configuration activeConfiguration = configuration.orElseThrow(() -> new SimulationFailure(
                "the first entry is a configuration",
                machine.id() + " applies " + entry + " before any configuration"));
        world.rules().onApply(machine, index(), entry, store, answer, isFirstApplication);
        positionBefore = position;
        position = Optional.of(new SnapshotMeta(
                entry.index(), entry.term(), entry.stampMillis(), activeConfiguration, configurationIndex));
        answerProposer(entry, answer);
    }

    void await(long index, long term, Request request) {
        if (index <= index()) {
            throw new SimulationFailure(
                    "responses match their requests", "proposed at " + index + ", but that index was already applied");
        }
        PendingProposal before = pendingProposals.put(index, new PendingProposal(term, request));
        if (before != null) {
            // The earlier proposal's entry at this index was truncated, so the proposal is refused.
            before.request().answer(new Request.Refused(Optional.empty()));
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
        pendingReads.add(new PendingRead(world.tampering().readsWaitForApply() ? index : 0, request));
        answerReads();
    }

    void answerReads() {
        List<PendingRead> waiting = pendingReads;
        pendingReads = new ArrayList<>();
        for (PendingRead pendingRead : waiting) {
            if (pendingRead.index() <= index()) {
                Request request = pendingRead.request();
                request.answer(
                        new Request.Done("", store.value(request.command().key())));
            } else {
                pendingReads.add(pendingRead);
            }
        }
    }
}
