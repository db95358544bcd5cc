package io.quorate.sim;

import io.quorate.config.keys.PublishingKeys;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.copy.PendingCopy;
import io.quorate.service.Rejected;
import io.quorate.service.backup.Backup;
import io.quorate.service.backup.Restore;
import io.quorate.sim.server.SimGateways;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Takes and restores backups with the product's code. */
final class SimBackups {

    private SimBackups() {}

    /** The content of a backup file. Does not block. */
    static byte[] take(Simulation sim) {
        sim.traceSetup("backup");
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try {
            Backup.of(sim.state(), sim.clock().instant()).writeTo(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file.toByteArray();
    }

    /** Restores on the leader, and blocks until the restore has ended or the leader has failed. */
    static void restore(Simulation sim, byte[] file, boolean isReplaceMode) {
        Backup backup;
        try {
            backup = Backup.read(new ByteArrayInputStream(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        SimNode leader = sim.awaitLeader();
        sim.traceSetup("restore the backup of " + backup.takenAt() + (isReplaceMode ? " with --replace" : ""));
        SimGateways gateways = sim.network().gateways(leader.name(), leader.tasks());
        Restore restore = new Restore(
                new BlockingLog(leader.log(), leader.tasks()),
                key -> CompletableFuture.completedFuture(Optional.ofNullable(
                        gateways.forProbing(key).probeWithoutBlocking().value())),
                sim.configuration().get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX),
                leader.tasks());
        CompletableFuture<Void> end = new CompletableFuture<>();
        leader.tasks().execute(() -> {
            try {
                restore.run(backup, isReplaceMode);
                countRestore(sim, backup, isReplaceMode);
            } catch (Rejected e) {
                sim.traceSetup("the restore failed: " + e.getMessage());
            }
            end.complete(null);
        });
        sim.await("the restore", () -> end.isDone() || leader.tasks().isCrashed());
    }

    private static void countRestore(Simulation sim, Backup backup, boolean isReplaceMode) {
        sim.recordCoverage(isReplaceMode ? ErasureCoverage.RESTORE_WITH_REPLACE : ErasureCoverage.RESTORE);
        if (TestTags.of(backup.state()).values().stream().anyMatch(tags -> tags.containsKey(PendingCopy.TAG))) {
            sim.recordCoverage(ErasureCoverage.RESTORE_OF_COPY_RECORD);
        }
    }

    /** A restore joins its proposals directly, which only works in simulated time if they are already complete. */
    private record BlockingLog(ReplicatedLog log, SimTasks tasks) implements ReplicatedLog {

        @Override
        public CompletionStage<Outcome> propose(Change change) {
            return completed(log.propose(change));
        }

        @Override
        public CompletionStage<Outcome> propose(Change change, String requestId) {
            return completed(log.propose(change, requestId));
        }

        private CompletionStage<Outcome> completed(CompletionStage<Outcome> proposal) {
            tasks.waitFor(proposal, SimTasks.NO_LIMIT);
            return proposal;
        }

        @Override
        public ReplicatedState state() {
            return log.state();
        }

        @Override
        public Leadership leadership() {
            return log.leadership();
        }

        @Override
        public Subscription onApplied(Consumer<ReplicatedState> listener) {
            return log.onApplied(listener);
        }

        @Override
        public Subscription onLeadership(Consumer<Leadership> listener) {
            return log.onLeadership(listener);
        }
    }
}
