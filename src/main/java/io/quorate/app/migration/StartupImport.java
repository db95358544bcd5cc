package io.quorate.app.migration;

import io.quorate.config.Configuration;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RegistrationChange;
import io.quorate.consensus.statemachine.Registrations;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.service.Failures;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ImportRequest;
import io.quorate.service.imports.ImportPlan;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the state of orchestrator or ham4db from the configured backend when the node starts with an empty store. The
 * progress of the import is stored in the replicated state, so the next leader completes an interrupted import, and no
 * node repeats a finished import.
 */
public final class StartupImport {
    private static final Logger LOG = LoggerFactory.getLogger(StartupImport.class);

    private static final String STARTED = "started";
    private static final String ENDED = "ended";

    private final Configuration configuration;
    private final ReplicatedLog log;
    private final Supplier<CompletionStage<Void>> awaitCatchUp;
    private final Executor blockingExecutor;
    private final InstantSource clock;
    private volatile boolean sourceMayExist;
    private volatile boolean hasWarned;
    private CompletableFuture<Void> currentAttempt = CompletableFuture.completedFuture(null);

    /** @param awaitCatchUp completes when this node has applied everything that is committed */
    public StartupImport(
            Configuration configuration,
            ReplicatedLog log,
            Supplier<CompletionStage<Void>> awaitCatchUp,
            Executor blockingExecutor,
            InstantSource clock) {
        this.configuration = configuration;
        this.log = log;
        this.awaitCatchUp = awaitCatchUp;
        this.blockingExecutor = blockingExecutor;
        this.clock = clock;
        this.sourceMayExist =
                configuration.get(RecoveryKeys.IMPORT_ON_FIRST_START) && BackendSource.mayExist(configuration);
    }

    /**
     * Returns a view of the log that does not record newly discovered servers until the import has ended. This also
     * keeps recoveries from starting before then, because a recovery needs a known server.
     */
    public ReplicatedLog logWithDeferredDiscovery() {
        return new DeferredDiscoveryLog(log, this::run);
    }

    /** Runs the import if it is needed, and completes when it is done. After a failure, the next call tries again. */
    public synchronized CompletionStage<Void> run() {
        if (currentAttempt.isDone()) {
            currentAttempt = isImportNeeded()
                    ? awaitCatchUp
                            .get()
                            .thenComposeAsync(done -> importIfNeeded(), blockingExecutor)
                            .toCompletableFuture()
                    : CompletableFuture.completedFuture(null);
        }
        return currentAttempt;
    }

    /** Returns why the node must stop after this failure of {@link #run}; empty if another attempt may succeed. */
    public static Optional<String> fatalErrorMessage(Throwable failure) {
        return Failures.cause(failure) instanceof SourceException e && !e.isTransient()
                ? Optional.of(e.getMessage() + ". To start without that state, set ImportOnFirstStart to false")
                : Optional.empty();
    }

    private String progress() {
        return Optional.ofNullable(log.state().registrations().hostAttributes().get(Registrations.NO_HOST))
                .map(attributes -> attributes.get(Registrations.IMPORT_PROGRESS))
                .map(Registrations.HostAttribute::value)
                .orElse("");
    }

    private boolean isImportNeeded() {
        ReplicatedState state = log.state();
        boolean isEmpty = state.fleet().known().isEmpty()
                && state.recoveries().recoveries().isEmpty();
        return progress().equals(STARTED)
                || (sourceMayExist && isEmpty && progress().isEmpty());
    }

    private CompletionStage<Void> importIfNeeded() {
        if (!isImportNeeded()) {
            return CompletableFuture.completedFuture(null);
        }
        if (!log.leadership().isLeader()) {
            throw new LogUnavailable("this node is not the leader");
        }
        Optional<ImportRequest> sourceState = sourceMayExist ? read() : Optional.empty();
        sourceMayExist = sourceState.isPresent();
        if (sourceState.isPresent()) {
            return commit(sourceState.get());
        }
        if (!progress().equals(STARTED)) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.error(
                "An import was interrupted, and this node has no source to complete it from. Disabling automatic recoveries:"
                        + " run 'quorate import', then 'quorate-client enable-global-recoveries'");
        return log.propose(new RecoveryChange.SetRecoveriesDisabled(true)).thenCompose(done -> recordProgress(ENDED));
    }

    private Optional<ImportRequest> read() {
        try {
            return BackendSource.read(configuration);
        } catch (SourceException e) {
            if (e.isTransient() && !hasWarned) {
                hasWarned = true;
                LOG.warn("Discovery waits for the import, which will be retried: {}", e.getMessage());
            }
            throw e;
        }
    }

    private CompletionStage<Void> commit(ImportRequest request) {
        ImportPlan plan;
        try {
            plan = ImportPlan.of(request, /* replace= */ false, log.state(), configuration, clock.instant());
        } catch (Rejected e) {
            throw new SourceException(request.source(), e.getMessage() + "; correct or delete that row");
        }
        return recordProgress(STARTED)
                .thenCompose(done -> plan.commit(log))
                .thenCompose(report -> recordProgress(ENDED))
                .thenRun(() -> {
                    LOG.info(
                            "Imported from {}: {}",
                            request.source(),
                            plan.report().summary());
                    plan.report().warnings().forEach(warning -> LOG.warn("Import: {}", warning));
                });
    }

    private CompletionStage<Void> recordProgress(String progress) {
        return log.propose(new RegistrationChange.PutHostAttribute(
                        Registrations.NO_HOST, Registrations.IMPORT_PROGRESS, progress, clock.instant()))
                .thenRun(() -> {});
    }
}
