package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.Cloning.CloneStatus;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerGrant;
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
    private final Supplier<Optional<String>> guard;

    /**
     * @param fence sets the server read-only, also if a recovery has begun meanwhile
     * @param restartTimeout how long the server may be unreachable
     * @param guard returns why this node may no longer change the server, which another leader may have promoted since
     */
    CloneRunner(
            ServerWriter connection,
            ServerWriter fence,
            Tasks tasks,
            Duration restartTimeout,
            Supplier<Optional<String>> guard) {
        this.guard = guard;
        this.fence = fence;
        this.connection = connection;
        this.cloning = connection.cloning();
        this.tasks = tasks;
        this.restartTimeout = restartTimeout;
    }

    /** Prepares the server as a clone donor. Returns the error and its remedy on failure; empty on success. */
    static Optional<String> prepareDonor(Cloning.Writer cloning) {
        try {
            cloning.prepareDonor();
            return Optional.empty();
        } catch (ServerException e) {
            return Optional.of(messageWithRemedy(e));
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
     * Returns what went wrong; empty if the clone is complete and the server is read-only.
     *
     * @param gate admits the erasure, and returns the server as it has just been seen
     */
    Optional<String> cloneFrom(InstanceKey donor, Duration limit, Supplier<Checked<Instance>> gate)
            throws ServerException {
        Deadline deadline = tasks.deadline(limit);
        try {
            cloning.prepareRecipient();
        } catch (ServerException e) {
            return Optional.of(messageWithRemedy(e));
        }
        String previousBeginTime = cloning.status().map(CloneStatus::beginTime).orElse("");
        Checked<Instance> admitted = gate.get();
        Instance server = admitted.value().orElse(null);
        if (server == null) {
            return admitted.refusal().map(Refusal::message);
        }
        String startFailure = "the clone did not start";
        try {
            if (!cloning.cloneFrom(
                    donor, server.serverUuid(), server.gtid().executed().orElseThrow())) {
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
        return awaitCompletion(previousBeginTime, startFailure, deadline);
    }

    private Optional<String> awaitCompletion(String previousBeginTime, String startFailure, Deadline deadline) {
        Deadline restartDeadline = tasks.deadline(restartTimeout);
        while (!deadline.isExpired()) {
            try {
                Optional<CloneStatus> cloneStatus =
                        cloning.status().filter(c -> !c.beginTime().equals(previousBeginTime));
                if (cloneStatus
                        .filter(c -> c.state() == CloneStatus.State.RUNNING)
                        .isEmpty()) {
                    Optional<String> rejection = guard.get();
                    if (rejection.isPresent()) {
                        return Optional.of(
                                "the clone has ended, but the server was not set read-only: " + rejection.get());
                    }
                    try (fence) {
                        fence.setReadOnly(/* readOnly= */ true, /* withSuperReadOnly= */ true, READ_ONLY_TIMEOUT);
                    }
                    return cloneStatus.isEmpty() ? Optional.of(startFailure) : failureOf(cloneStatus.get());
                }
                restartDeadline = tasks.deadline(restartTimeout);
            } catch (ServerException e) {
                if (restartDeadline.isExpired()) {
                    return Optional.of(notRestartedMessage(e));
                }
            }
            tasks.sleep(POLL_INTERVAL);
        }
        return Optional.of("the clone is still running; Quorate attaches the server when it finishes");
    }

    private Optional<String> failureOf(CloneStatus cloneStatus) {
        return cloneStatus.state() == CloneStatus.State.DONE
                ? Optional.empty()
                : Optional.of(
                        "the clone was interrupted" + (cloneStatus.error().isEmpty() ? "" : ": " + cloneStatus.error())
                                + "; the server's data may be lost: repeat the clone");
    }

    private String notRestartedMessage(ServerException lastError) {
        return "it has not restarted: mysqld restarts after CLONE only under a supervisor process (error 3707)."
                + " Start it, and Quorate attaches it; last error: " + lastError.getMessage();
    }
}
