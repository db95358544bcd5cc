package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.List;

/** Purges binary logs and checks the result. Purges nothing if more connections are reading them than the step allows. */
public final class BinlogPurge {

    /** Just after a rotation, replicas still read the previous file, and MariaDB keeps it until its checkpoint. */
    private static final Duration FILE_IN_USE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private BinlogPurge() {}

    /** {@code PURGE BINARY LOGS} reports success even when it stops early at a file that a replica is reading. */
    public static void run(BinaryLogs.Writer logs, BinlogStep.PurgeBinaryLogs step, Tasks tasks)
            throws ServerException, StepFailure {
        StepFailure.require(mayPurge(logs, step));
        Deadline deadline = tasks.deadline(FILE_IN_USE_TIMEOUT);
        while (true) {
            logs.purgeTo(step.file());
            String oldest = logs.list().stream()
                    .map(BinaryLogFile::name)
                    .findFirst()
                    .orElseThrow(() -> new StepFailure("it lists no binary log after the purge"));
            if (oldest.equals(step.file())) {
                return;
            }
            if (deadline.isExpired()) {
                throw new StepFailure("the server did not purge " + oldest
                        + " and later files: a replica is still reading that file, or the server's settings"
                        + " prevent the purge; retry shortly");
            }
            tasks.sleep(RETRY_DELAY);
        }
    }

    public static Verdict mayPurge(BinaryLogs logs, BinlogStep.PurgeBinaryLogs step) throws ServerException {
        List<String> files = logs.list().stream().map(BinaryLogFile::name).toList();
        if (!files.contains(step.file())) {
            String range = files.isEmpty() ? "no binary logs" : files.get(0) + " to " + files.get(files.size() - 1);
            return Verdict.refused("it has no binary log " + step.file() + "; it has " + range);
        }
        if (step.maxReaders().isEmpty()) {
            return Verdict.allowed();
        }
        List<String> readers = logs.dumpThreadHosts();
        int knownReplicas = step.maxReaders().getAsInt();
        return readers.size() <= knownReplicas
                ? Verdict.allowed()
                : Verdict.refused(readers.size() + " connection(s) are reading its binary log, but it has only "
                        + knownReplicas + " known replica(s); the readers' hosts: " + readers);
    }
}
