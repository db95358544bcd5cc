package io.quorate.sim.server;

import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The clone plugin of a simulated server, and the restore of a backup. A clone deletes the data at once, receives the
 * donor's data after {@link #CLONE_TIME}, and restarts the server read-only. The clone cannot finish while commits on
 * the donor wait for semi-sync replicas that are not connected.
 */
public final class SimCloning implements Cloning.Writer {

    public static final Duration CLONE_TIME = Duration.ofSeconds(8);

    private static final Duration RESTART_TIME = Duration.ofSeconds(1);
    private static final Duration DONOR_POLL_INTERVAL = Duration.ofMillis(250);

    /** @param incarnation the process that ran the clone; a running clone ends with that process */
    record Clone(long startedAt, int incarnation, CloneStatus.State state) {}

    private final Connection connection;

    SimCloning(Connection connection) {
        this.connection = connection;
    }

    /** How often a clone or a restore has deleted the server's data. */
    public static int erasures(SimServer server) {
        server.network.eventQueue.advance();
        return server.storage.erasures;
    }

    /** Does what a copy hook does: restarts the server with the donor's data and without a source. */
    public static void restore(SimServer server, SimServer donor) {
        server.network.eventQueue.applyChange(() -> {
            erase(server, donor);
            restartWithDataOf(server, donor, Duration.ZERO, Optional.empty());
        });
    }

    /** A restored MariaDB server starts with an empty binary log. Returns the hook's last step, which sets its GTIDs. */
    public static Runnable restoreWithoutGtids(SimServer server, SimServer donor) {
        restore(server, donor);
        Gtids copiedGtids = server.storage.committedGtids().copy();
        server.network.eventQueue.applyChange(server.storage::resetBinlog);
        return () -> server.network.eventQueue.applyChange(() -> server.storage.addPurged(copiedGtids));
    }

    private static void erase(SimServer server, SimServer donor) {
        server.network.erasureListener.beforeErasure(new Erasure(server, Optional.of(donor)));
        server.trace("its data is erased for a copy of " + donor);
        server.storage.erase();
    }

    private static void restartWithDataOf(
            SimServer server, SimServer donor, Duration downtime, Optional<InstanceKey> source) {
        server.kill();
        server.storage.copyFrom(donor.storage);
        server.secondSource = donor.secondSource;
        server.network.erasureListener.onCopied(server, donor);
        try {
            server.channel.reset();
        } catch (ServerException e) {
            throw new IllegalStateException("a killed server has no running threads", e);
        }
        int incarnation = server.incarnation();
        server.network.eventQueue.scheduleAfter(downtime.toNanos(), () -> {
            if (server.incarnation() == incarnation) {
                server.start(/* writable= */ false);
                source.ifPresent(key -> server.replicateFrom(server.network.server(key)));
            }
        });
    }

    @Override
    public boolean cloneFrom(InstanceKey donor, String serverUuid, GtidSet executed, SuperReadOnlyPermit permit)
            throws ServerException {
        connection.change(Statement.Kind.CHANGE_HISTORY, "CLONE INSTANCE FROM " + donor, server -> {
            Instance current = new ServerView(server).instance(Optional.empty());
            if (!current.serverUuid().equals(serverUuid)
                    || !current.gtid().executed().equals(Optional.of(executed))) {
                throw server.error(0, "the server's UUID or GTID set has just changed");
            }
            SimServer donorServer = server.network.server(donor);
            if (!donorServer.isUp()) {
                throw server.error(3862, "Clone Donor Error: Connect failed");
            }
            erase(server, donorServer);
            server.channel.purgeRelayLog();
            server.storage.lastClone =
                    Optional.of(new Clone(server.now(), server.incarnation(), CloneStatus.State.RUNNING));
            int donorIncarnation = donorServer.incarnation();
            server.schedule(server.network.cloneTime.toNanos(), () -> finish(server, donorServer, donorIncarnation));
        });
        return true;
    }

    private static void finish(SimServer server, SimServer donor, int donorIncarnation) {
        boolean isDonorConnected = donor.isUp() && donor.incarnation() == donorIncarnation;
        if (isDonorConnected && donor.isUnableToCommit() && donor.waitingCommits() > 0) {
            server.schedule(DONOR_POLL_INTERVAL.toNanos(), () -> finish(server, donor, donorIncarnation));
            return;
        }
        Clone clone = server.storage.lastClone.orElseThrow();
        CloneStatus.State state = isDonorConnected ? CloneStatus.State.DONE : CloneStatus.State.FAILED;
        server.storage.lastClone = Optional.of(new Clone(clone.startedAt(), clone.incarnation(), state));
        if (state == CloneStatus.State.DONE) {
            // A clone includes the donor's replication channel.
            restartWithDataOf(server, donor, RESTART_TIME, donor.source());
        }
    }

    @Override
    public Optional<CloneStatus> status() throws ServerException {
        return connection.read(server -> server.storage.lastClone.map(clone -> new CloneStatus(
                String.valueOf(clone.startedAt()),
                clone.state() == CloneStatus.State.RUNNING && clone.incarnation() != server.incarnation()
                        ? CloneStatus.State.FAILED
                        : clone.state(),
                "")));
    }

    @Override
    public int percentCopied() throws ServerException {
        return connection.read(server -> server.storage
                .lastClone
                .map(clone -> (int)
                        Math.min(100, 100 * (server.now() - clone.startedAt()) / server.network.cloneTime.toNanos()))
                .orElse(0));
    }

    @Override
    public Optional<List<String>> userDatabases() throws ServerException {
        return connection.read(server -> Optional.of(server.storage.rows.isEmpty() ? List.of() : List.of("app")));
    }

    @Override
    public Optional<List<String>> tablesNotCloned() throws ServerException {
        return connection.read(server -> Optional.of(List.of()));
    }

    @Override
    public void prepareDonor(SuperReadOnlyPermit permit) throws ServerException {
        connection.read(server -> true);
    }

    @Override
    public void prepareRecipient(SuperReadOnlyPermit permit) throws ServerException {
        connection.read(server -> true);
    }

    @Override
    public void limitBandwidth(int mebibytesPerSecond) throws ServerException {
        // The limit does not change how long a simulated clone takes.
        connection.read(server -> server);
    }
}
