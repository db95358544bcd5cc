package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.BinlogStep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Purges binary logs and checks the result. Purges nothing if more connections are reading them than the step allows.
 * Each method returns the reason for a failure, or empty on success.
 */
public final class BinlogPurge {

    /** Just after a rotation, replicas still read the previous file, and MariaDB keeps it until its checkpoint. */
    private static final Duration FILE_IN_USE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private BinlogPurge() {}

    public static Optional<String> run(BinaryLogs.Writer logs, BinlogStep.PurgeBinaryLogs step, Tasks tasks)
            throws ServerException {
        Optional<String> purgeBlocker = purgeBlocker(logs, step);
        if (purgeBlocker.isPresent()) {
            return purgeBlocker;
        }
        Deadline deadline = tasks.deadline(FILE_IN_USE_TIMEOUT);
        while (true) {
            logs.purgeTo(step.file());
            Optional<String> failure = checkPurged(logs, step.file());
            if (failure.isEmpty() || deadline.isExpired()) {
                return failure;
            }
            tasks.sleep(RETRY_DELAY);
        }
    }

    /**
     * Checks that the purge took effect. {@code PURGE BINARY LOGS} reports success even when it stops early at a file
     * that a replica is reading.
     */
    private static Optional<String> checkPurged(BinaryLogs.Writer logs, String file) throws ServerException {
        return logs.list().stream()
                .map(BinaryLogFile::name)
                .findFirst()
                .filter(oldest -> !oldest.equals(file))
                .map(oldest -> "the server did not purge " + oldest
                        + " and later files: a replica is still reading that file, or the server's settings"
                        + " prevent the purge; retry shortly");
    }

    public static Optional<String> purgeBlocker(BinaryLogs logs, BinlogStep.PurgeBinaryLogs step)
            throws ServerException {
        List<String> files = logs.list().stream().map(BinaryLogFile::name).toList();
        if (!files.contains(step.file())) {
            String range = files.isEmpty() ? "no binary logs" : files.get(0) + " to " + files.get(files.size() - 1);
            return Optional.of("it has no binary log " + step.file() + "; it has " + range);
        }
        if (step.maxReaders().isEmpty()) {
            return Optional.empty();
        }
        List<String> readers = logs.dumpThreadHosts();
        int knownReplicas = step.maxReaders().getAsInt();
        return readers.size() <= knownReplicas
                ? Optional.empty()
                : Optional.of(readers.size() + " connection(s) are reading its binary log, but it has only "
                        + knownReplicas + " known replica(s); the readers' hosts: " + readers);
    }
}
