package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Finds out what blocks replicas, such as a backup's lock. A replica that does not answer in time counts as not
 * blocked.
 */
public final class Blockages {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    private Blockages() {}

    /** Also records each finding in the timeline. */
    public static Map<InstanceKey, Blockage> findAndRecord(
            Collection<ReplicaPosition> replicas, RecoveryContext context) {
        Map<InstanceKey, Blockage> blockages = find(replicas, context);
        blockages.forEach((key, blockage) -> context.record(key + " is blocked: " + blockage.describe()));
        return blockages;
    }

    public static Optional<Blockage> find(ReplicaPosition replica, RecoveryContext context) {
        return Optional.ofNullable(find(List.of(replica), context).get(replica.key()));
    }

    /** Queries the replicas in parallel, on the recovery's own connections. */
    public static Map<InstanceKey, Blockage> find(Collection<ReplicaPosition> replicas, RecoveryContext context) {
        Tasks tasks = context.tasks();
        Deadline deadline = tasks.deadline(QUERY_TIMEOUT);
        Map<InstanceKey, CompletionStage<Optional<Blockage>>> queries = new LinkedHashMap<>();
        for (ReplicaPosition replica : replicas) {
            ServerGateway server = context.connections().to(replica.key());
            queries.put(replica.key(), tasks.fork(() -> query(server, replica)));
        }
        Map<InstanceKey, Blockage> blockages = new TreeMap<>();
        queries.forEach((key, query) -> tasks.await(query, deadline.remaining())
                .ifPresentOrElse(
                        answer -> answer.ifPresent(blockage -> blockages.put(key, blockage)),
                        () -> context.connections().to(key).close()));
        return blockages;
    }

    private static Optional<Blockage> query(ServerGateway server, ReplicaPosition replica) {
        boolean hasBacklog = !replica.channels().stream().allMatch(ReplicationChannel::isSqlThreadUpToDate);
        try {
            return server.clients().findBlockage(hasBacklog);
        } catch (ServerException unreachable) {
            // Treat the replica as not blocked. The next step on this replica will fail too, and report the error.
            return Optional.empty();
        } catch (RuntimeException unexpected) {
            // The answer only refines the plan, so a failure here must not end the recovery.
            server.close();
            return Optional.empty();
        }
    }
}
