package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ReplyTimeout;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.control.act.recovery.run.LoweredTimeouts;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Checks that the replicas' connection errors belong to the primary's current failure. Replicas notice a killed primary
 * before this node does, so the diagnosis accepts any error that appeared since the replica's previous probe. Such an
 * error can be several seconds older than the failure.
 */
final class ConnectionRecheck {
    /**
     * The default ping interval. The primary is taken to have been healthy until one interval before this node
     * first failed to connect to it.
     */
    private static final Duration PING_INTERVAL = Duration.ofMillis(100);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(ServerGateway.RECONNECT_TIMEOUT_SECONDS);

    private final RecoveryContext context;

    private record Replica(InstanceKey key, ReplicationChannel channel) {}

    ConnectionRecheck(RecoveryContext context) {
        this.context = context;
    }

    /**
     * Forces a reconnect if no replica's error is recent enough. Returns the replica that then connected to the
     * primary, if any.
     *
     * @throws FailoverAborted if no replica could be checked
     */
    Optional<InstanceKey> run(Measurement measurement, IntentWriter intent) throws FailoverAborted {
        RecoveryRequest request = context.request();
        Optional<Instant> refusedAt = request.topology()
                .member(request.failure().key())
                .map(Member::observation)
                .filter(primary -> primary.failure()
                        .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                        .isPresent())
                .flatMap(Observation::failingSince);
        if (refusedAt.isEmpty()
                || request.isForced()
                || request.inheritedIntent().isPresent()) {
            return Optional.empty();
        }
        List<Replica> replicas = replicasFailingToConnect(measurement);
        Instant lastHealthy = refusedAt.get().minus(PING_INTERVAL);
        if (replicas.isEmpty() || replicas.stream().anyMatch(replica -> hasFailedSince(replica, lastHealthy))) {
            return Optional.empty();
        }
        // A reconnect stops the I/O thread, so commit the intent first. If this node then dies, the next leader
        // restarts the thread.
        return intent.awaitCommit().isAllowed() ? forceReconnects(replicas) : Optional.empty();
    }

    /** The replicas that fail to connect to the primary, lowest latency first. */
    private List<Replica> replicasFailingToConnect(Measurement measurement) {
        InstanceKey primary = context.failedServer();
        return context.topology().replicasOf(primary).stream()
                .sorted(Comparator.comparing(member -> member.observation().latency()))
                .flatMap(member -> Stream.ofNullable(measurement.positions().get(member.key())))
                .flatMap(position -> position.channels().stream()
                        .filter(channel -> channel.source().equals(primary)
                                && channel.ioThread() == ThreadState.CONNECTING
                                && channel.isFailingToConnect())
                        .map(channel -> new Replica(position.key(), channel)))
                .toList();
    }

    /** False on MariaDB and MySQL 5.7, which do not record the precise time of an error. */
    private boolean hasFailedSince(Replica replica, Instant lastHealthy) {
        ServerCheck isErrorRecent =
                server -> server.ioErrorAge(replica.channel().name())
                        .filter(age -> !context.tasks().instant().minus(age).isBefore(lastHealthy))
                        .isPresent();
        return runCheck(replica, isErrorRecent).orElse(false);
    }

    /**
     * Forces the replicas to reconnect, one after another, until an attempt gives a result. Returns that replica if it
     * connected.
     */
    private Optional<InstanceKey> forceReconnects(List<Replica> replicas) throws FailoverAborted {
        for (Replica replica : replicas) {
            if (!context.lease().allows()) {
                return Optional.empty();
            }
            context.record(
                    "the connection error of " + replica.key() + " may predate the failure; forcing a reconnect");
            Optional<Boolean> isConnected = runCheck(replica, server -> reconnect(server, replica));
            if (isConnected.isPresent()) {
                return isConnected.get() ? Optional.of(replica.key()) : Optional.empty();
            }
        }
        throw new FailoverAborted(
                FailoverAborted.Undo.REPLICAS_ONLY,
                "no replica could confirm that " + context.failedServer() + " is down now; no replica is promoted");
    }

    /** Returns false without a reconnect if the lease has ended meanwhile. The failover then stops at its next step. */
    private boolean reconnect(ServerWriter server, Replica replica) throws ServerException {
        BooleanSupplier hasLease = () -> context.lease().allows();
        return new LoweredTimeouts(context.services().log(), context.tasks())
                .runWithSavedTimeout(
                        server,
                        () -> hasLease.getAsBoolean()
                                && server.reconnectReplication(replica.channel().name(), CONNECT_TIMEOUT, hasLease));
    }

    private interface ServerCheck {
        boolean test(ServerWriter server) throws ServerException;
    }

    private Optional<Boolean> runCheck(Replica replica, ServerCheck check) {
        ServerWriter server = context.writerTo(replica.key());
        try (ReplyTimeout replyTimeout = ReplyTimeout.watch(() -> List.of(server), context.tasks())) {
            return Optional.of(check.test(server));
        } catch (ServerException e) {
            context.record("failed to check the connection error of " + replica.key() + ": " + e.getMessage());
            return Optional.empty();
        }
    }
}
