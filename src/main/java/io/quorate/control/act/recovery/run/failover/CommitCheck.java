package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.base.text.Plurals;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.run.Blockages;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Blockage;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.SemiSync;
import io.quorate.model.Verdict;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Duration;
import java.util.Optional;

/** Checks that a new primary can commit. It writes nothing, and never disables semi-sync. */
final class CommitCheck {

    /**
     * How long to wait for the primary to count its new semi-sync replicas. A replica reports its I/O thread as running
     * shortly before the source counts it as a client.
     */
    private static final Duration REGISTRATION_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(20);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private final RecoveryContext context;
    private final Tasks tasks;
    private final InstanceKey primary;

    CommitCheck(RecoveryContext context, InstanceKey primary) {
        this.context = context;
        this.tasks = context.tasks();
        this.primary = primary;
    }

    /**
     * Objects if a global read lock blocks the new primary's commits. Queries the server
     * only if it was blocked before its promotion.
     */
    Verdict checkNoLock(Measurement beforePromotion) {
        return Optional.ofNullable(beforePromotion.positions().get(primary))
                .filter(position -> position.blockage().isPresent())
                .flatMap(position -> Blockages.find(position, context))
                .filter(Blockage.GLOBAL_READ_LOCK::equals)
                .map(lock -> cannotCommitMessage(lock.describe() + ". End the backup or kill its session"))
                .map(Verdict::refused)
                .orElseGet(Verdict::allowed);
    }

    /**
     * Objects if commits would hang for lack of semi-sync acknowledgements.
     *
     * @param expectsReplicas whether a replica was just started below the primary, or may be started at any moment
     */
    Verdict checkAcknowledgements(boolean expectsReplicas) {
        Deadline deadline = tasks.deadline(expectsReplicas ? REGISTRATION_TIMEOUT : Duration.ZERO);
        while (true) {
            Optional<Instance> server = probe();
            if (server.isEmpty()) {
                return Verdict.unknown(cannotCommitMessage("it stopped answering"));
            }
            SemiSync semiSync = server.get().semiSync();
            if (SemiSyncVerdict.of(semiSync).canCommit()) {
                return Verdict.allowed();
            }
            if (deadline.isExpired()) {
                return Verdict.refused(cannotCommitMessage("semi-sync needs "
                        + Plurals.of(semiSync.waitForReplicas(), "acknowledging replica") + " and has "
                        + semiSync.sourceClients() + ". " + describeResumption()));
            }
            tasks.sleep(PROBE_INTERVAL);
        }
    }

    /**
     * Probes the new primary; empty if it does not answer in time. The connection is not closed after a timeout,
     * because other steps may be using it.
     */
    private Optional<Instance> probe() {
        ServerGateway server = context.connections().to(primary);
        return tasks.await(tasks.fork(() -> probe(server)), PROBE_TIMEOUT).orElse(Optional.empty());
    }

    private static Optional<Instance> probe(ServerGateway server) {
        try {
            return Optional.of(server.probe());
        } catch (ServerException unreachable) {
            return Optional.empty();
        }
    }

    private String cannotCommitMessage(String reason) {
        return primary + RecoveryRecord.Result.CANNOT_COMMIT + reason;
    }

    private String describeResumption() {
        DurabilityPolicy durability = context.policy().durability();
        if (durability.isManaged() && !durability.blocksWrites()) {
            return "Quorate lets commits continue within seconds, and without acknowledgements if no replica connects";
        }
        return "Commits resume when enough replicas connect; to commit without acknowledgements, "
                + (durability.isManaged()
                        ? "set onTooFewReplicas=continue in the cluster's policy"
                        : "run disable-semi-sync-master");
    }
}
