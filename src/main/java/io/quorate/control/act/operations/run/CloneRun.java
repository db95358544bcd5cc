package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.Cloning.CloneStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.executor.SuperReadOnlyJournal;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.model.Discard;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Baseline;
import io.quorate.model.copy.PendingCopy.Phase;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the donor with MySQL's clone plugin. The server's clone status tells the progress and the result. */
final class CloneRun extends RejoinRun {

    private static final Logger LOG = LoggerFactory.getLogger(CloneRun.class);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    CloneRun(Parts parts) {
        super(parts, Phase.CLONING, Discard.Method.CLONE);
    }

    /** The start time of the server's previous clone is visible only while the plugin is installed. */
    @Override
    Baseline baseline() throws ServerException {
        ServerWriter server = writers.to(operation.server());
        WriteGate.Journal journal = new SuperReadOnlyJournal(services.log(), services.tasks());
        try (SuperReadOnlyPermit permit = WriteGate.permitClearingSuperReadOnly(server, journal, Verdict::allowed)) {
            server.cloning().prepareRecipient(permit);
            if (hasSemiSyncPlugins(donor) && !hasSemiSyncPlugins(operation.server())) {
                loadSemiSyncPlugins(server, permit);
            }
        }
        if (operation.options().maxBandwidth() > 0) {
            server.cloning().limitBandwidth(operation.options().maxBandwidth());
        }
        return Baseline.afterClone(
                server.cloning().status().map(CloneStatus::beginTime).orElse(""));
    }

    private boolean hasSemiSyncPlugins(InstanceKey server) {
        return gate.planned()
                .context()
                .member(server)
                .flatMap(Member::instance)
                .filter(instance -> instance.semiSync().isAvailable())
                .isPresent();
    }

    /** Only early versions of the clone plugin need this. They refuse the clone before they delete anything. */
    private static void loadSemiSyncPlugins(ServerWriter server, SuperReadOnlyPermit permit) {
        try {
            server.loadSemiSyncPlugins(permit);
        } catch (ServerException e) {
            LOG.info("Cloning to {} without the donor's semi-sync plugins: {}", server.key(), e.getMessage());
        }
    }

    @Override
    Optional<Refusal> prepare() {
        Optional<Refusal> refusal = super.prepare();
        if (refusal.isEmpty()) {
            services.tasks().schedule(PROGRESS_INTERVAL, this::poll);
        }
        return refusal;
    }

    /** Records only progress. The plan's step decides how the clone ended. */
    private void poll() {
        if (tracker.recordProgress(observe(tracker.current().orElseThrow(), operation.server(), services.gateways()))) {
            services.tasks().schedule(PROGRESS_INTERVAL, this::poll);
        }
    }

    /** The step also fails if the server is started late, in which case the reconciler attaches the server. */
    @Override
    void recordFailedErasure(PendingCopy copy, String reason) {
        PendingCopy observed = observe(copy, operation.server(), services.gateways());
        if (observed.phase() == Phase.RETRYING && observed.error().isEmpty()) {
            tracker.recordFailure(copy, reason);
        } else {
            tracker.finish(observed.withError(observed.phase(), reason));
        }
    }

    /** The record that matches the server's clone status. */
    static PendingCopy observe(PendingCopy copy, InstanceKey server, ServerGateways gateways) {
        try (ServerGateway gateway = gateways.forOperations(server)) {
            Optional<CloneStatus> status = gateway.cloning()
                    .status()
                    .filter(clone -> !clone.beginTime().equals(copy.baseline().previousClone()));
            boolean isRunning = status.filter(clone -> clone.state() == CloneStatus.State.RUNNING)
                    .isPresent();
            if (!isRunning && !copy.isRecipient(gateway.probe())) {
                return copy.withReplacedRecipient();
            }
            if (status.isEmpty()) {
                return copy.with(Phase.RETRYING, 0);
            }
            return switch (status.get().state()) {
                case RUNNING -> copy.with(Phase.CLONING, gateway.cloning().percentCopied());
                case DONE -> copy.with(Phase.ATTACHING, 100);
                case FAILED ->
                    copy.afterFailure("the clone failed: " + status.get().error());
            };
        } catch (ServerException e) {
            return copy.with(Phase.RESTARTING, copy.percent());
        }
    }
}
