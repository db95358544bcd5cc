package io.quorate.service.api.v2;

import io.quorate.control.observe.readmodel.LagHistory;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

@ApiDoc("The replication lag of a cluster's servers during the last hour, as this node observed it.")
public record LagHistoryDocument(
        @ApiDoc("The start of the first step.") Instant from, long stepSeconds, List<ServerLagDocument> servers) {

    @ApiDoc("The replication lag of one server.")
    public record ServerLagDocument(
            String server,

            @ApiDoc("The highest lag of each step, oldest first; null where the lag is unknown.")
            List<Optional<Long>> lagSeconds) {}

    /** Lists the replicas, and any other server that was a replica during the last hour. */
    public static LagHistoryDocument of(Topology cluster, LagHistory history, Instant now) {
        List<ServerLagDocument> servers = cluster.members().stream()
                .flatMap(member -> {
                    List<Optional<Long>> lagSeconds = history.lagSeconds(member, now);
                    return member.isReplica() || lagSeconds.stream().anyMatch(Optional::isPresent)
                            ? Stream.of(new ServerLagDocument(member.key().toString(), lagSeconds))
                            : Stream.empty();
                })
                .toList();
        return new LagHistoryDocument(LagHistory.startAt(now), LagHistory.STEP_SECONDS, servers);
    }
}
