package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.Cloning.CloneStatus;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerGrant;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a server's data with a clone of a donor, and waits for its restart. The clone continues if the connection
 * breaks, so the server's clone status decides the result. The server may restart writable, depending on its option
 * file, and is set read-only as soon as it answers.
 */
final class CloneRunner {

    /** Generous, because InnoDB recovery after a large clone is slow. */
    static final Duration RESTART_TIMEOUT = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(CloneRunner.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration READ_ONLY_TIMEOUT = Duration.ofSeconds(5);

    private final ServerWriter connection;
    private final ServerWriter fence;
    private final Cloning.Writer cloning;
    private final Tasks tasks;
    private final Duration restartTimeout;
    private final Supplier<Verdict> guard;

    /**
     * @param fence sets the server read-only, also if a recovery has begun meanwhile
     * @param restartTimeout how long the server may be unreachable
     * @param guard whether this node may still change the server, which another leader may have promoted since
     */
    CloneRunner(
            ServerWriter connection,
            ServerWriter fence,
            Tasks tasks,
            Duration restartTimeout,
            Supplier<Verdict> guard) {
        this.guard = guard;
        this.fence = fence;
        this.connection = connection;
        this.cloning = connection.cloning();
        this.tasks = tasks;
        this.restartTimeout = restartTimeout;
    }

    static void prepareDonor(Cloning.Writer cloning, SuperReadOnlyPermit permit) throws StepFailure {
        try {
            cloning.prepareDonor(permit);
        } catch (ServerException e) {
            throw new StepFailure(messageWithRemedy(e));
        }
    }

    private static String messageWithRemedy(ServerException e) {
        return e.getMessage()
                + switch (e.errorNumber()) {
                    case 1227 -> "; GRANT that privilege to the topology account on that server";
                    case 1142 ->
                        "; INSTALL PLUGIN clone SONAME 'mysql_clone.so' there, or " + ServerGrant.CLONE_PLUGIN.advice();
                    case 1126 -> "; this installation of MySQL lacks the clone plugin";
                    default -> "";
                };
    }

    /**
     * Returns when the clone is complete and the server is read-only.
     *
     * @param gate admits the erasure, and returns the server as it has just been seen
     */
    void cloneFrom(InstanceKey donor, Duration limit, Supplier<Checked<Instance>> gate, SuperReadOnlyPermit permit)
            throws ServerException, StepFailure {
        Deadline deadline = tasks.deadline(limit);
        try {
            cloning.prepareRecipient(permit);
        } catch (ServerException e) {
            throw new StepFailure(messageWithRemedy(e));
        }
        String previousBeginTime = cloning.status().map(CloneStatus::beginTime).orElse("");
        Instance server = StepFailure.require(gate.get());
        String startFailure = "the clone did not start";
        try {
            if (!cloning.cloneFrom(
                    donor, server.serverUuid(), server.executedGtids().orElseThrow(), permit)) {
                LOG.warn(
                        "{} has cloned {} and shut down, and no supervisor process restarts it; start"
                                + " it within {} min",
                        connection.key(),
                        donor,
                        restartTimeout.toMinutes());
            }
        } catch (ServerException e) {
            startFailure = messageWithRemedy(e);
        }
        awaitCompletion(previousBeginTime, startFailure, deadline);
    }

    private void awaitCompletion(String previousBeginTime, String startFailure, Deadline deadline) throws StepFailure {
        Deadline restartDeadline = tasks.deadline(restartTimeout);
        while (!deadline.isExpired()) {
            try {
                Optional<CloneStatus> cloneStatus =
                        cloning.status().filter(c -> !c.beginTime().equals(previousBeginTime));
                if (cloneStatus
                        .filter(c -> c.state() == CloneStatus.State.RUNNING)
                        .isEmpty()) {
                    StepFailure.require(guard.get()
                            .withReason(
                                    reason -> "the clone has ended, but the server was not set read-only: " + reason));
                    try (fence) {
                        fence.setReadOnly(/* withSuperReadOnly= */ true, READ_ONLY_TIMEOUT);
                    }
                    requireDone(cloneStatus.orElseThrow(() -> new StepFailure(startFailure)));
                    return;
                }
                restartDeadline = tasks.deadline(restartTimeout);
            } catch (ServerException e) {
                if (restartDeadline.isExpired()) {
                    throw new StepFailure(notRestartedMessage(e));
                }
            }
            tasks.sleep(POLL_INTERVAL);
        }
        throw new StepFailure("the clone is still running; Quorate attaches the server when it finishes");
    }

    private static void requireDone(CloneStatus cloneStatus) throws StepFailure {
        if (cloneStatus.state() != CloneStatus.State.DONE) {
            throw new StepFailure(
                    "the clone was interrupted" + (cloneStatus.error().isEmpty() ? "" : ": " + cloneStatus.error())
                            + "; the server's data may be lost: repeat the clone");
        }
    }

    private String notRestartedMessage(ServerException lastError) {
        return "it has not restarted: mysqld restarts after CLONE only under a supervisor process (error 3707)."
                + " Start it, and Quorate attaches it; last error: " + lastError.getMessage();
    }
}
