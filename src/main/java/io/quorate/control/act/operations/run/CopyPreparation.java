package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepFailure;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.erase.ErasureGate;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.model.ChannelSetup;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.copy.ErasePermit;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Baseline;
import io.quorate.model.copy.PendingCopy.Phase;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.RewindTarget;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The work of a {@link Provisioning} that precedes its plan, and the call of the copy hooks. Methods block. */
record CopyPreparation(
        Provisioning operation,
        ErasureGate gate,
        String principal,
        OperationServices services,
        ServerWriters writers,
        CopyTracker tracker) {

    private static final Logger LOG = LoggerFactory.getLogger(CopyPreparation.class);

    private boolean usesHooks() {
        return gate.erasure().usesHooks();
    }

    private InstanceKey donor() {
        return gate.erasure().donor().orElse(operation.below());
    }

    private Topology topology() {
        return gate.planned().context().topology();
    }

    private Optional<PendingCopy> earlierAttempt() {
        return gate.erasure().earlierAttempt();
    }

    Optional<Refusal> checkHooks() {
        return usesHooks() && !services.copyHooks().areConfigured(operation)
                ? Optional.of(new Refusal(
                        RefusalCode.CANNOT_REPLICATE,
                        operation.server() + " has no clone plugin, and no hook is configured to copy the data",
                        "set CopyProcesses"))
                : Optional.empty();
    }

    /** Prepares the server, exports its errant transactions and records the copy. Returns why the copy must not start. */
    Optional<Refusal> run(UniqueTransactionExport export) {
        Baseline baseline;
        try {
            baseline = baseline();
        } catch (ServerException e) {
            return Optional.of(refusal(e));
        }
        // Once an earlier attempt has replaced the data, only that attempt's export is of any use.
        boolean hasOriginalData = gate.permit()
                .filter(permit -> permit.hasGtidsOf(gate.planned().server()))
                .isPresent();
        return hasOriginalData
                ? export.run().check(saved -> begin(baseline, saved)).refusal()
                : tracker.begin(record(baseline, ""));
    }

    private Optional<Refusal> begin(Baseline baseline, Optional<Discard.Export> saved) {
        PendingCopy copy = record(baseline, saved.map(Discard.Export::describe).orElse(""));
        return new DiscardRecorder(gate.erasure(), gate.planned(), services)
                .record(copy.request().id(), saved)
                .or(() -> tracker.begin(copy));
    }

    private Optional<RewindTarget> rewindTarget() {
        return gate.planned().reversal().filter(found -> operation.isRewind()).map(Reversal::target);
    }

    private Baseline baseline() throws ServerException {
        if (rewindTarget().isPresent()) {
            return Baseline.of(rewindTarget().get().gtids());
        }
        return usesHooks() ? transactionsToCopy() : Baseline.afterClone(prepareClone());
    }

    /** The hooks may find that an earlier attempt has finished the copy, which is then older than the donor's data. */
    private Baseline transactionsToCopy() throws ServerException {
        return earlierAttempt().isPresent()
                ? earlierAttempt().get().baseline()
                : writers.to(donor())
                        .readStatus()
                        .executed()
                        .map(Baseline::of)
                        .orElseGet(() -> Baseline.afterClone(""));
    }

    /** Returns the start time of the server's previous clone, which is visible only while the plugin is installed. */
    private String prepareClone() throws ServerException {
        ServerWriter server = writers.to(operation.server());
        server.cloning().prepareRecipient();
        if (operation.options().maxBandwidth() > 0) {
            server.cloning().limitBandwidth(operation.options().maxBandwidth());
        }
        if (hasSemiSyncPlugins(donor()) && !hasSemiSyncPlugins(operation.server())) {
            loadSemiSyncPlugins(server);
        }
        return server.cloning().status().map(Cloning.CloneStatus::beginTime).orElse("");
    }

    private boolean hasSemiSyncPlugins(InstanceKey server) {
        return topology()
                .member(server)
                .flatMap(Member::instance)
                .filter(instance -> instance.semiSync().isAvailable())
                .isPresent();
    }

    /** Only early versions of the clone plugin need this. They refuse the clone before they delete anything. */
    private static void loadSemiSyncPlugins(ServerWriter server) {
        try {
            server.loadSemiSyncPlugins();
        } catch (ServerException e) {
            LOG.info("Cloning to {} without the donor's semi-sync plugins: {}", server.key(), e.getMessage());
        }
    }

    private PendingCopy record(Baseline baseline, String export) {
        Optional<PendingCopy> earlier = earlierAttempt();
        return new PendingCopy(
                earlier.map(PendingCopy::request).orElseGet(this::newRequest),
                donor(),
                earlier.map(copy -> copy.attempt() + 1).orElse(1),
                baseline,
                export.isEmpty() ? earlier.map(PendingCopy::export).orElse("") : export,
                firstPhase(),
                0,
                "");
    }

    private Phase firstPhase() {
        if (operation.isRewind()) {
            return Phase.REWINDING;
        }
        return usesHooks() ? Phase.HOOKS : Phase.CLONING;
    }

    private PendingCopy.Request newRequest() {
        RandomGenerator random = services.tasks().random();
        return new PendingCopy.Request(
                new UUID(random.nextLong(), random.nextLong()).toString(),
                services.tasks().instant(),
                operation.below(),
                topology().sourceOf(operation.below()).isEmpty(),
                operation.options(),
                gate.permit(),
                gate.source(),
                principal,
                gate.planned().context().ownChannel().map(ChannelSetup::withoutOmissions),
                rewindTarget());
    }

    /** Returns only if the server may be attached. */
    void runHooks(Instance target) throws ServerException, StepFailure {
        PendingCopy copy = tracker.current().orElseThrow();
        Optional<String> failure = services.copyHooks()
                .run(operation, ErasePermit.of(target), donor(), copy.request().id());
        if (failure.isPresent()) {
            throw new StepFailure("the server's data may be incomplete: " + failure.get());
        }
        ServerWriter server = writers.to(operation.server());
        server.close();
        if (server.readStatus().executed().filter(copy::hasDonorsTransactions).isEmpty()) {
            throw new StepFailure("the hooks succeeded, but the server lacks transactions of " + donor()
                    + "; a hook must restore the data and its GTID position");
        }
        // The next leader could not tell a finished copy from a server that someone else has attached.
        var _ = tracker.recordPhase(Phase.ATTACHING);
    }

    /** Only the refusal for an unreachable server is retried automatically. */
    private Refusal refusal(ServerException e) {
        return new Refusal(
                e.failure().isUnreachable() ? RefusalCode.UNREACHABLE : RefusalCode.WRONG_STATE,
                operation.server() + " cannot be prepared: " + e.getMessage(),
                "nothing was deleted; check that server and the privileges of the topology account, then retry");
    }
}
