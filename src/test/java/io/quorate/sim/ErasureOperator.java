package io.quorate.sim;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.gtid.ForgetErrant;
import io.quorate.control.act.operations.plan.provision.AddReplica;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.act.operations.plan.provision.Rewind;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.jobs.JobStep;
import io.quorate.sim.server.SimServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Sends the commands that erase a server, and records what each of them permits. Creating an operator turns on the
 * {@link ErasureChecks}. The commands block until they have ended or their node has crashed.
 */
final class ErasureOperator {

    /** What the operator accepts. */
    enum Consent {
        /** No option: the server must be empty. */
        NONE,
        /** {@code --erase}, which gives up the rows that have no GTID. */
        ERASE,
        /** {@code --erase --discard-errant}, which gives up all rows that the server has at that time. */
        DISCARD
    }

    /** A record that a node proposed just before it crashed is committed within this time, or never. */
    private static final long LATE_COMMIT_NANOS = Duration.ofSeconds(1).toNanos();

    /** A blocked copy may never report. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final Simulation sim;
    private final ErasurePermissions permissions;
    private final ErasureChecks checks;

    ErasureOperator(Simulation sim, Path exportDirectory) {
        this.sim = sim;
        this.permissions = new ErasurePermissions(sim);
        this.checks = new ErasureChecks(sim, permissions, exportDirectory);
        var _ = new DiscardChecks(sim);
        sim.configure(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY, exportDirectory.toString());
    }

    ErasureChecks checks() {
        return checks;
    }

    Optional<OperationReport> addReplica(String host, String below, Consent consent) {
        return run(
                new AddReplica(sim.key(host), sim.key(below), options(consent)),
                host,
                ErasureCoverage.ADD_REPLICA,
                consent);
    }

    Optional<OperationReport> rebuild(String host, String below, Consent consent) {
        return run(
                new Rebuild(sim.key(host), sim.key(below), options(consent)), host, ErasureCoverage.REBUILD, consent);
    }

    /** @param confirms whether the operator reviews a dry run, and so gives up the rows that the server has by then */
    Optional<OperationReport> rewind(String host, String below, boolean confirms) {
        Operation rewind = new Rewind(sim.key(host), sim.key(below), /* isAutomatic= */ false);
        Optional<String> planId = Optional.empty();
        if (confirms) {
            CompletableFuture<OperationReport> dryRun = sim.awaitLeader()
                    .controlPlane()
                    .operations()
                    .run(new OperationRequest(rewind, "operator", /* isDryRun= */ true, Optional.empty()))
                    .toCompletableFuture();
            sim.waitUntil(dryRun::isDone, PATIENCE);
            if (!(dryRun.getNow(null) instanceof OperationReport.Previewed previewed)) {
                return Optional.ofNullable(dryRun.getNow(null));
            }
            planId = Optional.of(previewed.preview().planId());
        }
        return run(rewind, planId, host, ErasureCoverage.REJOIN_BY_REWIND, confirms ? Consent.DISCARD : Consent.NONE);
    }

    Optional<OperationReport> resetErrantGtids(String host) {
        return run(
                new ForgetErrant(sim.key(host), /* isExportOptional= */ true),
                host,
                ErasureCoverage.BINARY_LOG_RESET,
                Consent.DISCARD);
    }

    /** The operator has seen these steps of {@code rejoin-all}, and gives up what their servers have now while the job runs. */
    <T> T permit(List<JobStep> steps, boolean discardsErrant, Supplier<T> job) {
        AtomicBoolean isRunning = new AtomicBoolean(true);
        for (JobStep step : steps) {
            SimServer server = sim.network().server(step.server());
            if (step.type().equals("rewind") || step.type().equals("copy")) {
                boolean isRewind = step.type().equals("rewind");
                permissions.grant(new ErasurePermission(
                        server,
                        isRewind ? ErasureCoverage.REJOIN_BY_REWIND : ErasureCoverage.REBUILD,
                        /* allowsRows= */ true,
                        sim.network().writes().size(),
                        discardedWrites(server, isRewind || discardsErrant ? Consent.DISCARD : Consent.ERASE)::contains,
                        isRunning::get));
            }
        }
        try {
            return job.get();
        } finally {
            isRunning.set(false);
        }
    }

    private static CopyOptions options(Consent consent) {
        return new CopyOptions(consent != Consent.NONE, consent == Consent.DISCARD, 0, Optional.empty(), false);
    }

    private Optional<OperationReport> run(Operation operation, String host, ErasureCoverage command, Consent consent) {
        return run(operation, Optional.empty(), host, command, consent);
    }

    /** Empty if no report arrives. */
    private Optional<OperationReport> run(
            Operation operation, Optional<String> planId, String host, ErasureCoverage command, Consent consent) {
        List<SimServer> serversBefore = sim.servers();
        SimNode leader = sim.awaitLeader();
        if (!sim.servers().containsAll(serversBefore)) {
            // The operator would name an unrelated server, which Quorate cannot recognize.
            return Optional.empty();
        }
        SimServer server = sim.server(host);
        sim.traceSetup("request: " + operation.describe());
        Set<Long> discarded = discardedWrites(server, consent);
        if (command == ErasureCoverage.BINARY_LOG_RESET) {
            server.source().map(sim.network()::server).ifPresent(source -> discarded.removeAll(source.heldWrites()));
        }
        CompletableFuture<Long> endedAt = new CompletableFuture<>();
        permissions.grant(new ErasurePermission(
                server,
                command,
                consent != Consent.NONE,
                sim.network().writes().size(),
                discarded::contains,
                () -> !endedAt.isDone() || sim.clock().nanoTime() - endedAt.join() < LATE_COMMIT_NANOS));
        CompletableFuture<OperationReport> report = leader.controlPlane()
                .operations()
                .run(new OperationRequest(operation, "operator", /* isDryRun= */ false, planId))
                .toCompletableFuture();
        var _ = report.thenRun(() -> endedAt.complete(sim.clock().nanoTime()));
        sim.waitUntil(() -> report.isDone() || leader.tasks().isCrashed(), PATIENCE);
        if (leader.tasks().isCrashed()) {
            endedAt.complete(sim.clock().nanoTime());
            return Optional.empty();
        }
        Optional<OperationReport> result = Optional.ofNullable(report.getNow(null));
        if (result.orElse(null) instanceof OperationReport.Refused refused) {
            sim.traceSetup("refused: " + refused.refusal().message());
        }
        return result;
    }

    private Set<Long> discardedWrites(SimServer server, Consent consent) {
        Set<Long> writes = consent == Consent.NONE ? new TreeSet<>() : server.heldWrites();
        if (consent == Consent.ERASE) {
            sim.network().writes().stream()
                    .filter(write -> write.gtid().isPresent())
                    .forEach(write -> writes.remove(write.id()));
        }
        return writes;
    }
}
