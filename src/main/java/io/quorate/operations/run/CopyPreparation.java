package io.quorate.operations.run;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.mysql.Cloning;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.plan.CloneStep;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.move.PendingCopy;
import io.quorate.operations.plan.move.PendingCopy.Phase;
import io.quorate.operations.plan.move.Provisioning;
import io.quorate.operations.plan.move.ResumedCopy.RepeatCopy;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The work of a {@link Provisioning} that precedes its plan, and the call of the copy hooks. Methods block. */
record CopyPreparation(
        Provisioning operation,
        CloneStep.ReplaceData step,
        Topology topology,
        DataProtection protection,
        OperationServices services,
        ServerConnections connections,
        CopyTracker tracker) {

    private static final Logger LOG = LoggerFactory.getLogger(CopyPreparation.class);

    static CloneStep.ReplaceData copyStep(Plan plan) {
        return plan.stages().stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .flatMap(steps -> steps.steps().stream())
                .filter(CloneStep.ReplaceData.class::isInstance)
                .map(CloneStep.ReplaceData.class::cast)
                .findFirst()
                .orElseThrow();
    }

    private boolean usesHooks() {
        return step instanceof CloneStep.RunCopyHooks;
    }

    /** Changes nothing, so it also runs in a dry run. */
    Optional<Refusal> check() {
        if (usesHooks() && !services.copyHooks().areConfigured(operation)) {
            return Optional.of(new Refusal(
                    RefusalCode.CANNOT_REPLICATE,
                    operation.server() + " has no clone plugin, and no hook is configured to copy the data",
                    "set CopyProcesses"));
        }
        try {
            return protection.check();
        } catch (ServerException e) {
            return Optional.of(refusal(e));
        }
    }

    /** Prepares the server, exports its errant transactions and records the copy. Returns why the copy must not start. */
    Optional<Refusal> run() {
        String baseline;
        try {
            baseline = usesHooks() ? transactionsToCopy() : prepareClone();
        } catch (ServerException e) {
            return Optional.of(refusal(e));
        }
        return protection
                .export()
                .check(export -> tracker.begin(record(baseline, export)))
                .refusal();
    }

    private Optional<PendingCopy> earlierAttempt() {
        return operation instanceof RepeatCopy repeat ? Optional.of(repeat.copy()) : Optional.empty();
    }

    /** The hooks may find that an earlier attempt has finished the copy, which is then older than the donor's data. */
    private String transactionsToCopy() throws ServerException {
        return earlierAttempt().isPresent()
                ? earlierAttempt().get().baseline()
                : connections
                        .to(step.donor())
                        .readStatus()
                        .executed()
                        .map(GtidSet::toLine)
                        .orElse("");
    }

    /** Returns the start time of the server's previous clone, which is visible only while the plugin is installed. */
    private String prepareClone() throws ServerException {
        ServerGateway server = connections.to(operation.server());
        server.cloning().prepareRecipient();
        if (operation.options().maxBandwidth() > 0) {
            server.cloning().limitBandwidth(operation.options().maxBandwidth());
        }
        if (hasSemiSyncPlugins(step.donor()) && !hasSemiSyncPlugins(operation.server())) {
            loadSemiSyncPlugins(server);
        }
        return server.cloning().status().map(Cloning.CloneStatus::beginTime).orElse("");
    }

    private boolean hasSemiSyncPlugins(InstanceKey server) {
        return topology.member(server)
                .flatMap(Member::instance)
                .filter(instance -> instance.semiSync().isAvailable())
                .isPresent();
    }

    /** Only early versions of the clone plugin need this. They refuse the clone before they delete anything. */
    private static void loadSemiSyncPlugins(ServerGateway server) {
        try {
            server.loadSemiSyncPlugins();
        } catch (ServerException e) {
            LOG.info("Cloning to {} without the donor's semi-sync plugins: {}", server.key(), e.getMessage());
        }
    }

    private PendingCopy record(String baseline, String export) {
        Optional<PendingCopy> earlier = earlierAttempt();
        return new PendingCopy(
                earlier.map(PendingCopy::request).orElseGet(this::newRequest),
                step.donor(),
                earlier.map(copy -> copy.attempt() + 1).orElse(1),
                baseline,
                export.isEmpty() ? earlier.map(PendingCopy::export).orElse("") : export,
                usesHooks() ? Phase.HOOKS : Phase.CLONING,
                0,
                "");
    }

    private PendingCopy.Request newRequest() {
        RandomGenerator random = services.tasks().random();
        return new PendingCopy.Request(
                new UUID(random.nextLong(), random.nextLong()).toString(),
                services.tasks().instant(),
                operation.below(),
                topology.sourceOf(operation.below()).isEmpty(),
                operation.options());
    }

    /** Returns why the server must not be attached. */
    Optional<String> runHooks(InstanceKey donor) throws ServerException {
        PendingCopy copy = tracker.current().orElseThrow();
        Optional<String> failure =
                services.copyHooks().run(operation, donor, copy.request().id());
        if (failure.isPresent()) {
            return Optional.of("the server's data may be incomplete: " + failure.get());
        }
        ServerGateway server = connections.to(operation.server());
        server.close();
        Optional<GtidSet> expected = OracleGtidSet.tryParse(copy.baseline())
                .<GtidSet>map(set -> set)
                .or(() -> MariaDbGtidSet.tryParse(copy.baseline()));
        boolean hasCopy = server.readStatus()
                .executed()
                .flatMap(executed -> expected.map(executed::contains))
                .orElse(false);
        return hasCopy
                ? Optional.empty()
                : Optional.of("the hooks succeeded, but the server lacks transactions of " + donor
                        + "; a hook must restore the data and its GTID position");
    }

    /** Only the refusal for an unreachable server is retried automatically. */
    private Refusal refusal(ServerException e) {
        return new Refusal(
                e.failure().isUnreachable() ? RefusalCode.UNREACHABLE : RefusalCode.WRONG_STATE,
                operation.server() + " cannot be prepared for the copy: " + e.getMessage(),
                "nothing was deleted; check that server and the privileges of the topology account, then retry");
    }
}
