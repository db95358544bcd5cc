package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.MissingTransactions;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a replica that was just attached to a source receives all of the source's transactions. Applying a
 * backlog can take hours, so a replica that is still catching up at the time limit passes if it has made progress and
 * has skipped no transaction.
 */
final class AttachedReplicaCheck {

    private static final Logger LOG = LoggerFactory.getLogger(AttachedReplicaCheck.class);

    private final ServerGateway replica;
    private final ServerGateway source;
    private final Tasks tasks;

    AttachedReplicaCheck(ServerGateway replica, ServerGateway source, Tasks tasks) {
        this.replica = replica;
        this.source = source;
        this.tasks = tasks;
    }

    void run(ChannelStep.CompareWithSource step) throws ServerException, StepFailure {
        Deadline deadline = tasks.deadline(step.progressTimeout());
        Optional<GtidSet> sourceExecuted = source.readStatus().executed();
        // Read after the GTID set, so that every transaction in that set lies before these coordinates.
        Optional<BinlogCoordinates> logEnd = source.readBinlogEnd();
        Optional<GtidSet> initialExecuted = Optional.empty();
        boolean wasAtLogEnd = false;
        while (true) {
            ReplicationStatus status = replica.readStatus();
            Optional<ReplicationChannel> currentChannel = status.channel(step.channel());
            if (sourceExecuted.isEmpty() || status.executed().isEmpty() || currentChannel.isEmpty()) {
                throw new StepFailure("its GTIDs cannot be compared with those of " + source.key()
                        + ": a GTID set or its replication channel is missing");
            }
            ReplicationChannel channel = currentChannel.get();
            GtidSet replicaExecuted = status.executed().get();
            GtidSet missing = MissingTransactions.of(replicaExecuted, sourceExecuted.get(), channel);
            if (missing.isEmpty()) {
                requireNoHiddenGap(sourceExecuted.get());
                return;
            }
            // If the replica has reached logEnd, it has skipped whatever is missing. Coordinates and GTIDs are not
            // read atomically, so this uses the coordinates of the previous iteration.
            GtidSet skipped =
                    wasAtLogEnd ? missing : MissingTransactions.beforeReplicaPosition(replicaExecuted, missing);
            requireNoneSkipped(skipped);
            StepCalls.requireNoThreadError(channel);
            if (!channel.configuredDelay().isZero()) {
                return;
            }
            initialExecuted = initialExecuted.or(status::executed);
            if (deadline.isExpired()) {
                requireNoHiddenGap(sourceExecuted.get());
                if (initialExecuted.get().equals(replicaExecuted)) {
                    throw new StepFailure("it has applied nothing for "
                            + step.progressTimeout().toSeconds() + " s and lacks " + missing.toLine()
                            + "; replication was left running: check its applier and the binary logs of "
                            + source.key());
                }
                LOG.info("{} is still catching up with {}; it lacks {}", replica.key(), source.key(), missing.toLine());
                return;
            }
            BinlogCoordinates appliedCoordinates = channel.executedCoordinates();
            wasAtLogEnd = !appliedCoordinates.isEmpty()
                    && logEnd.filter(end -> appliedCoordinates.compareTo(end) >= 0)
                            .isPresent();
            tasks.sleep(StepCalls.POLL_INTERVAL);
        }
    }

    /**
     * Finds transactions that a MariaDB replica lacks although its GTID position is past them. Such a gap shows only
     * in {@code gtid_binlog_state}. Only a full probe reports that variable separately from the GTID position.
     */
    private void requireNoHiddenGap(GtidSet sourceExecuted) throws ServerException, StepFailure {
        if (sourceExecuted instanceof MariaDbGtidSet) {
            requireNoneSkipped(MissingTransactions.skipped(replica.probe(), sourceExecuted));
        }
    }

    private void requireNoneSkipped(GtidSet skipped) throws StepFailure {
        if (!skipped.isEmpty()) {
            throw new StepFailure("it has skipped transactions of " + source.key() + ": " + skipped.toLine()
                    + "; check its server_id and IGNORE_SERVER_IDS, and restore it from a new backup");
        }
    }
}
