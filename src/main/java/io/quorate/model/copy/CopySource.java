package io.quorate.model.copy;

import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Restarts;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Duration;
import java.time.Instant;

/**
 * The future source of a copy's recipient, as the request found it.
 *
 * @param serverUuid empty on MariaDB
 * @param startedAt when the server process started, according to its uptime
 */
public record CopySource(long serverId, String serverUuid, Instant startedAt) {

    /** Uptime has a resolution of one second, and is rounded twice. */
    private static final Duration START_TOLERANCE = Duration.ofSeconds(3);

    /** @param source a server that has just been probed */
    public static CopySource of(Member source) {
        Instance server = source.instance().orElseThrow();
        Observation probe = source.observation();
        return new CopySource(
                server.serverId(),
                server.serverUuid(),
                probe.lastSeen().orElseThrow().plus(probe.latency()).minus(server.uptime()));
    }

    /** A {@code server_id} is not unique, so a server without a UUID must also be the same process. */
    public boolean isSameServer(Member server) {
        CopySource current = of(server);
        Duration tolerance = START_TOLERANCE.plus(server.observation().latency());
        return serverUuid.isEmpty()
                ? serverId == current.serverId
                        && Duration.between(startedAt, current.startedAt).abs().compareTo(tolerance) <= 0
                : serverUuid.equalsIgnoreCase(current.serverUuid);
    }

    /** Whether the server has transactions that this source wrote, as a successor of this source must. */
    public boolean hasReplicatedTo(Instance server) {
        return server.executedGtids()
                .filter(executed -> !UnreplicatedTransactions.writtenBy(executed, serverUuid, serverId)
                        .isEmpty())
                .isPresent();
    }

    /** Whether this source, or another server of its cluster, may have restarted since the request. */
    public boolean mayHaveRestarted(Member server, Instant requestedAt) {
        Instant running = startedAt.plus(START_TOLERANCE);
        return Restarts.mayHaveStartedAfter(server.observation(), running.isAfter(requestedAt) ? running : requestedAt);
    }
}
