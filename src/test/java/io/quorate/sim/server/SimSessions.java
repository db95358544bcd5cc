package io.quorate.sim.server;

import io.quorate.adapters.mysql.Clients;
import io.quorate.adapters.mysql.SessionActivity;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Blockage;
import io.quorate.model.BusyClient;
import io.quorate.model.Instance;
import io.quorate.model.LockWait;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The client sessions of a simulated server. They run no long transactions. */
record SimSessions(Connection connection) implements Clients.Writer {

    @Override
    public List<BusyClient> listBusyClients(Duration minAge) throws ServerException {
        return connection.read(server -> server.commits.waitingClients(minAge));
    }

    @Override
    public void setOfflineMode(boolean enabled) throws ServerException {
        Statement.Kind kind = enabled ? Statement.Kind.ENABLE_OFFLINE_MODE : Statement.Kind.DISABLE_OFFLINE_MODE;
        connection.change(kind, "SET GLOBAL offline_mode = " + enabled, server -> {
            if (server.isMariaDb()) {
                throw server.error(1193, "Unknown system variable 'offline_mode'");
            }
            server.commits.setOffline(enabled);
        });
    }

    @Override
    public int disconnect() throws ServerException {
        int[] killedCount = {0};
        connection.change(Statement.Kind.KILL_CLIENTS, "KILL all clients", server -> {
            killedCount[0] = server.commits.killClients();
            if (server.hasReaderLock) {
                killedCount[0]++;
                server.changeReaderLock(false);
            }
        });
        return killedCount[0];
    }

    @Override
    public boolean disconnectReplica(Instance replica) throws ServerException {
        boolean[] isFound = {false};
        connection.change(Statement.Kind.SET_SEMI_SYNC, "KILL the dump thread of " + replica.key(), server -> {
            for (BinlogDumpThread thread : List.copyOf(server.commits.binlogDumpThreads)) {
                if (thread.replica.key().equals(replica.key())) {
                    isFound[0] = true;
                    thread.closeBySource();
                }
            }
        });
        return isFound[0];
    }

    /** Finds only a stalled thread, so that the seeds without such a fault keep their meaning. */
    @Override
    public boolean killReceiver() throws ServerException {
        if (connection.peek(server -> server.channel.receiver.isStopped()).orElse(true)) {
            return false;
        }
        connection.change(
                Statement.Kind.STOP_REPLICATION, "KILL the I/O thread", server -> server.channel.receiver.kill());
        return true;
    }

    @Override
    public boolean isSetReadOnlyPending() throws ServerException {
        return connection.read(server -> server.commits.isReadOnlyPending());
    }

    @Override
    public Optional<Boolean> hasReplicationPrivilege(String user) throws ServerException {
        return connection.read(server -> Optional.of(user.equals(SimServer.REPLICATION_USER)));
    }

    @Override
    public Optional<Blockage> findBlockage(boolean hasBacklog) throws ServerException {
        // The JDBC gateway confirms a blockage with a second read.
        return connection.call(connection.callTimeout, () -> {
            connection.await(Duration.ofMillis(120), server -> blockage(server).isEmpty());
            return connection.query(SimSessions::blockage);
        });
    }

    @Override
    public Optional<LockWait> findApplierLockWait() throws ServerException {
        return connection.read(server -> Optional.of(new LockWait(
                        /* isRowLock= */ false, 1, List.of(new LockWait.Holder(77, "report")), !server.isMariaDb()))
                .filter(wait -> server.channel.applier.isWaitingForLock()));
    }

    private static Optional<Blockage> blockage(SimServer server) {
        if (server.channel.isStopping()) {
            return Optional.of(Blockage.STOP_PENDING);
        }
        if (server.channel.applier.isWaitingForSemiSync()) {
            return Optional.of(Blockage.SEMI_SYNC_WAIT);
        }
        if (server.channel.applier.isWaitingForLock()) {
            return Optional.of(Blockage.APPLIER_WAITING);
        }
        return server.hasBackupLock ? Optional.of(Blockage.BACKUP_LOCK) : Optional.empty();
    }

    @Override
    public Optional<SessionActivity> activityOf(long sessionId) throws ServerException {
        return connection.read(server -> Optional.of(ServerSession.activityOf(server, sessionId))
                .filter(activity -> !server.network.areSessionsHidden));
    }
}
