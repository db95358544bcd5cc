package io.quorate.sim;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.IncompleteData;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.jobs.JobKind;
import io.quorate.sim.server.Erasure;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimBinlogEvents;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Judges each erasure from the state of the simulated servers and from the export files: {@link
 * Invariant#UNIQUE_ROWS_SAVED}, {@link Invariant#ERASURE_PERMITTED}, {@link Invariant#ERASED_SERVER_UNUSED}, {@link
 * Invariant#COPY_CAN_FINISH} and {@link Invariant#COPY_COMPLETE}.
 */
final class ErasureChecks implements Erasure.Listener, SimRaft.Listener {

    /** A copy from its erasure until its record is removed. */
    private record Copy(ErasureCoverage command, long epoch) {}

    private static final String IN_REWIND = "has GTIDs that do not match its rewound rows";

    private final Simulation sim;
    private final ErasurePermissions permissions;
    private final Path exportDirectory;
    private final Map<SimServer, Copy> copies = new LinkedHashMap<>();
    private final Map<SimServer, SimServer> latestDonors = new HashMap<>();
    /** Maps each erased server that lacks rows to the reason. */
    private final Map<SimServer, String> incompleteCopies = new LinkedHashMap<>();
    /** Writes that an operator has removed from the GTID history. No export can find them afterwards. */
    private final Set<Long> forgottenWrites = new HashSet<>();

    private final Set<SimServer> stoppedMonitoredReplicas = new HashSet<>();

    ErasureChecks(Simulation sim, ErasurePermissions permissions, Path exportDirectory) {
        this.sim = sim;
        this.permissions = permissions;
        this.exportDirectory = exportDirectory;
        sim.network().onErasure(this);
        sim.raft().listen(this);
        sim.watchStatements(this::checkPromotion);
    }

    /** Declares that Quorate has probed the replica since its source was set, so the replica counts while stopped. */
    void recordStoppedReplica(SimServer replica) {
        stoppedMonitoredReplicas.add(replica);
    }

    @Override
    public void beforeErasure(Erasure erasure) {
        SimServer server = erasure.server();
        List<ErasurePermission> granted = permissions.use(erasure);
        if (granted.isEmpty()) {
            fail(Invariant.ERASURE_PERMITTED, server, "was erased, but no request or policy allows that now");
            return;
        }
        checkNoReplicas(server);
        if (erasure.donor().isEmpty()) {
            server.heldWrites().stream().filter(id -> isDiscarded(id, granted)).forEach(forgottenWrites::add);
            sim.recordCoverage(ErasureCoverage.BINARY_LOG_RESET);
            return;
        }
        SimServer donor = erasure.donor().get();
        // A repeated attempt may delete what an earlier attempt has copied.
        if (!server.rows().isEmpty()
                && !copies.containsKey(server)
                && granted.stream().noneMatch(ErasurePermission::allowsRows)) {
            fail(Invariant.ERASURE_PERMITTED, server, "has rows, and was erased without --erase");
        }
        checkUniqueRowsSaved(server, granted);
        if (granted.stream().allMatch(ErasurePermission::isForRewind)) {
            checkNoneAcknowledged(server, donor);
        }
        checkUnchanged(server, granted);
        checkNotInUse(server);
        if (donor.isUnableToCommit()) {
            fail(Invariant.COPY_CAN_FINISH, server, "was erased although its donor " + donor + " cannot commit");
        } else if (donor.isNewAtAddress() && donor.source().isEmpty() && !hasAcceptedLookalike(server, donor)) {
            fail(Invariant.COPY_CAN_FINISH, server, "was erased for " + donor + ", which is not in the cluster");
        }
        latestDonors.put(server, donor);
        copies.putIfAbsent(
                server,
                new Copy(granted.get(granted.size() - 1).command(), sim.raft().epoch()));
        incompleteCopies.put(server, "is erased and has received no copy");
    }

    /** No probe can tell a stranger from the primary if their GTIDs have a common past. The operator has reviewed a plan with it. */
    private boolean hasAcceptedLookalike(SimServer server, SimServer donor) {
        return sim.state().jobRegistry().jobs().stream()
                        .anyMatch(job -> job.request().kind() == JobKind.REJOIN_ALL
                                && !job.state().hasEnded())
                && (server.executed().isEmpty() || server.executed().overlaps(donor.executed()));
    }

    /** A copy in place of a rewind may erase only what a rewind may undo. The donor's source will send the rest. */
    private void checkNoneAcknowledged(SimServer server, SimServer donor) {
        SortedSet<Long> erased = server.heldWrites();
        erased.removeAll(donor.heldWrites());
        erased.removeAll(sim.checkedCluster(server).newestPrimary().heldWrites());
        sim.network().writes().stream()
                .filter(write -> write.isAcknowledged() && erased.contains(write.id()))
                .forEach(write -> fail(
                        Invariant.ERASURE_PERMITTED, server, "had the acknowledged " + write + " erased unconfirmed"));
    }

    private static boolean isDiscarded(long write, List<ErasurePermission> granted) {
        return granted.stream()
                .anyMatch(permission -> permission.discardedWrites().test(write));
    }

    private void checkUniqueRowsSaved(SimServer server, List<ErasurePermission> granted) {
        SortedSet<Long> unique = server.heldWrites();
        sim.servers().stream().filter(other -> other != server).forEach(other -> unique.removeAll(other.heldWrites()));
        unique.removeAll(forgottenWrites);
        if (!unique.isEmpty() && unique.removeAll(exportedWrites())) {
            sim.recordCoverage(ErasureCoverage.EXPORTED_ROWS);
        }
        if (unique.removeIf(id -> isDiscarded(id, granted))) {
            sim.recordCoverage(ErasureCoverage.DISCARDED_ROWS);
        }
        if (!unique.isEmpty()) {
            fail(
                    Invariant.UNIQUE_ROWS_SAVED,
                    server,
                    "was erased with the only copy of the writes " + unique + ", which no export holds");
        }
    }

    /** A policy is older than the writes that it is meant for, so this applies only to requests. */
    private void checkUnchanged(SimServer server, List<ErasurePermission> granted) {
        List<Write> writes = sim.network().writes();
        boolean isCovered = granted.stream()
                .anyMatch(permission -> permission.isAutomatic()
                        || writes.stream()
                                .skip(permission.earlierWriteCount())
                                .noneMatch(write -> write.server() == server && server.hasRowOf(write)));
        if (!isCovered) {
            fail(Invariant.ERASURE_PERMITTED, server, "was erased although it has committed since the request");
        }
    }

    private Set<Long> exportedWrites() {
        if (!Files.isDirectory(exportDirectory)) {
            return Set.of();
        }
        try (Stream<Path> files = Files.list(exportDirectory)) {
            Set<Long> writes = new HashSet<>();
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".binlog")).toList()) {
                SimBinlogEvents.readExport(file)
                        .forEach(transaction -> transaction.writeId().ifPresent(writes::add));
            }
            return Set.copyOf(writes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void checkNoReplicas(SimServer server) {
        List<SimServer> replicas = sim.servers().stream()
                .filter(other -> server.connectedReplicas().contains(other)
                        || (stoppedMonitoredReplicas.contains(other)
                                && other.source().equals(Optional.of(server.key()))))
                .toList();
        if (!replicas.isEmpty()) {
            fail(Invariant.ERASED_SERVER_UNUSED, server, "was erased although it is the source of " + replicas);
        }
    }

    private void checkNotInUse(SimServer server) {
        if (server.isWritable()) {
            fail(Invariant.ERASED_SERVER_UNUSED, server, "was erased while it accepted writes");
        } else if (server.isReplicating()) {
            fail(Invariant.ERASED_SERVER_UNUSED, server, "was erased while it replicated");
        } else if (server.secondSource().isPresent()) {
            fail(Invariant.ERASED_SERVER_UNUSED, server, "was erased although it has a second source");
        } else if (sim.servers().stream()
                .anyMatch(other -> other.isReceivingClone() && latestDonors.get(other) == server)) {
            fail(Invariant.ERASED_SERVER_UNUSED, server, "was erased while it was the donor of a clone");
        }
    }

    @Override
    public void beforeUndo(SimServer server, List<Write> writes) {
        List<ErasurePermission> granted = permissions.useForRewind(server);
        if (granted.isEmpty()) {
            fail(Invariant.ERASURE_PERMITTED, server, "was rewound, but no request or policy allows that now");
            return;
        }
        for (Write write : writes) {
            if (write.isAcknowledged() && !isDiscarded(write.id(), granted)) {
                fail(Invariant.ERASURE_PERMITTED, server, "had the acknowledged " + write + " undone unconfirmed");
            } else if (!exportedWrites().contains(write.id())) {
                fail(Invariant.UNIQUE_ROWS_SAVED, server, "had " + write + " undone, which no export holds");
            }
        }
        checkNoReplicas(server);
        checkNotInUse(server);
        copies.putIfAbsent(
                server,
                new Copy(granted.get(granted.size() - 1).command(), sim.raft().epoch()));
        incompleteCopies.putIfAbsent(server, IN_REWIND);
    }

    @Override
    public void beforeRewindsReset(SimServer server, List<Write> writes) {
        checkNoReplicas(server);
        checkNotInUse(server);
        if (writes.stream().anyMatch(server::hasRowOf)) {
            fail(Invariant.COPY_COMPLETE, server, "lost the GTIDs of errant rows that it still has");
        }
    }

    @Override
    public void onRewound(SimServer server) {
        incompleteCopies.remove(server, IN_REWIND);
    }

    private boolean hasSkippedWrites(SimServer replica, SimServer source) {
        Set<Long> skipped = new HashSet<>(replica.skippedWritesOf(source));
        skipped.removeAll(forgottenWrites);
        return sim.network().writes().stream()
                .anyMatch(write -> skipped.contains(write.id())
                        && !sim.faults().affectedWrites().sharesGtid(write));
    }

    @Override
    public void onCopied(SimServer server, SimServer donor) {
        boolean isDiverged = donor.source()
                .flatMap(sim.network()::find)
                .filter(source -> !source.isNewAtAddress())
                .filter(source -> hasSkippedWrites(donor, source))
                .isPresent();
        if (isDiverged || donor.hasDeletedRows() || incompleteCopies.containsKey(donor)) {
            incompleteCopies.put(server, "is a copy of " + donor + ", which lacks rows");
        } else {
            incompleteCopies.remove(server);
        }
    }

    @Override
    public void committed(String node, Change change, Transition transition) {
        incompleteCopies.forEach((server, reason) -> {
            Map<String, String> tags = sim.tags(server.name());
            if (!server.isRetired() && !tags.containsKey(PendingCopy.TAG) && !tags.containsKey(IncompleteData.TAG)) {
                fail(Invariant.COPY_COMPLETE, server, reason + ", but no tag says so");
            }
        });
        if (change.forOlderNodes() instanceof MetadataChange.DeleteTag tag
                && tag.name().equals(PendingCopy.TAG)) {
            SimServer server = sim.network().server(tag.key());
            Copy copy = copies.remove(server);
            if (copy != null && server.isReplicating()) {
                countFinished(server, copy);
            }
        }
    }

    private void countFinished(SimServer server, Copy copy) {
        sim.recordCoverage(copy.command());
        if (TestTags.entryIn(sim.tags(server.name()), LastCopy.class)
                .map(LastCopy::copy)
                .filter(PendingCopy::isRewind)
                .isPresent()) {
            if (copy.epoch() != sim.raft().epoch()) {
                sim.recordCoverage(ErasureCoverage.RESUMED_REWIND);
            }
            return;
        }
        sim.recordCoverage(ErasureCoverage.FINISHED_COPY);
        sim.recordCoverage(
                server.flavor() == Flavor.MYSQL ? ErasureCoverage.FINISHED_CLONE : ErasureCoverage.FINISHED_HOOK);
        if (copy.epoch() != sim.raft().epoch()) {
            sim.recordCoverage(ErasureCoverage.RESUMED_COPY);
        }
    }

    private void checkPromotion(Statement statement) {
        String reason = incompleteCopies.get(statement.server());
        if (reason != null && statement.kind() == Statement.Kind.MAKE_WRITABLE) {
            fail(Invariant.COPY_COMPLETE, statement.server(), reason + ", and was made writable");
        }
    }

    private void fail(Invariant invariant, SimServer server, String detail) {
        sim.fail(new InvariantViolation(invariant, server + " " + detail));
    }
}
