package io.quorate.story;

import io.quorate.model.gtid.GtidSet;
import io.quorate.sandbox.Lossless;
import io.quorate.sandbox.ReplicationLink;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies the circumstances of a round to healthy servers, and remembers which server has which. */
final class RoundSetup {

    private static final Duration SHORT_STALL = Duration.ofMillis(700);

    private final Scene scene;
    private final RoundPlan plan;
    private final SandboxServer primary;
    private final List<SandboxServer> replicas;
    private final boolean isMariaDb;
    private GtidSet errant = GtidSet.parse("");
    private @Nullable Connection backup;

    RoundSetup(Scene scene, RoundPlan plan) {
        this.scene = scene;
        this.plan = plan;
        this.primary = scene.primary();
        this.replicas = scene.replicas();
        this.isMariaDb = primary.distribution().isMariaDb();
    }

    /** Restarts come before the settings that they would undo, and locks after the statements that they would block. */
    void apply() {
        scene.setBehindProxies(plan.has(Circumstance.PROXY));
        replica(Circumstance.RESTARTED_REPLICA).ifPresent(SandboxServer::restart);
        for (SandboxServer replica : replicas) {
            if (!replica.replication().uses(link())) {
                replica.replication().replaceChannel(primary, link());
            }
        }
        filtered().ifPresent(replica -> setFilter(replica, Application.TABLE));
        replica(Circumstance.ERRANT_GTID).ifPresent(this::writeErrantTransaction);
        awaitReplicas();
        if (plan.has(Circumstance.RESTARTED_PRIMARY) || plan.has(Circumstance.STALE_IO_ERRORS)) {
            restartPrimary();
        }
        if (plan.acknowledgements() > 0) {
            enableSemiSync();
        }
        locked().ifPresent(this::beginBackup);
        disturbNetwork();
    }

    ReplicationLink link() {
        boolean usesTls = plan.has(Circumstance.TLS);
        return new ReplicationLink(
                usesTls ? Scene.TLS_ACCOUNT : ReplicationLink.standard().account(),
                Optional.empty(),
                Optional.empty(),
                plan.has(Circumstance.NAMED_CHANNEL) ? "east" : "",
                usesTls);
    }

    Optional<SandboxServer> replica(Circumstance circumstance) {
        return Optional.ofNullable(plan.circumstances().get(circumstance)).map(replicas::get);
    }

    Optional<SandboxServer> filtered() {
        return replica(Circumstance.FILTER);
    }

    boolean isFiltered(SandboxServer server) {
        return filtered().equals(Optional.of(server));
    }

    Optional<SandboxServer> locked() {
        return replica(Circumstance.READ_LOCK).or(() -> replica(Circumstance.BACKUP_LOCK));
    }

    GtidSet errant() {
        return errant;
    }

    private void awaitReplicas() {
        replicas.forEach(replica -> SandboxTopology.awaitReplicating(replica, Scene.PATIENCE));
    }

    /** @param table to be ignored; empty to remove the filter */
    void setFilter(SandboxServer replica, String table) {
        replica.replication().stop();
        if (isMariaDb) {
            replica.execute(
                    "SET default_master_connection = '" + replica.replication().channel() + "'",
                    "SET GLOBAL replicate_ignore_table = '" + table + "'");
        } else {
            replica.execute("CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = (" + table + ")");
        }
        if (Lossless.isAvailable(replica.distribution())) {
            replica.execute(
                    "SET GLOBAL rpl_semi_sync_" + (isMariaDb ? "slave" : "replica") + "_enabled = " + table.isEmpty());
        }
        if (!table.isEmpty()) {
            replica.replication().start();
        }
    }

    /** On MariaDB in a new domain: in the primary's domain, {@code gtid_strict_mode} would stop the applier. */
    private void writeErrantTransaction(SandboxServer replica) {
        if (isMariaDb) {
            replica.execute("SET SESSION gtid_domain_id = " + plan.number(), "FLUSH PRIVILEGES");
        } else {
            replica.execute("FLUSH PRIVILEGES");
        }
        errant = GtidSet.parse(Transactions.missingOn(primary, Transactions.of(replica)));
        if (errant.isEmpty()) {
            throw new IllegalStateException(replica + " logged no errant transaction");
        }
    }

    private void restartPrimary() {
        String path = Watchers.path(primary.key());
        scene.watchers().command("begin-downtime/" + path + "/soak/restart/10m");
        primary.restart();
        primary.execute("SET GLOBAL read_only = OFF");
        if (!plan.has(Circumstance.STALE_IO_ERRORS)) {
            replicas.forEach(replica -> replica.replication().reconnect());
            awaitReplicas();
        }
        scene.probeAll();
        scene.watchers().command("end-downtime/" + path);
    }

    private void enableSemiSync() {
        int timeoutMillis = plan.has(Circumstance.LOSSLESS_SEMI_SYNC) ? 3_600_000 : 10_000;
        String settings = isMariaDb
                ? "SET GLOBAL rpl_semi_sync_master_timeout = " + timeoutMillis
                : "SET GLOBAL rpl_semi_sync_source_timeout = " + timeoutMillis
                        + ", GLOBAL rpl_semi_sync_source_wait_for_replica_count = " + plan.acknowledgements();
        scene.servers().forEach(server -> server.execute(settings));
        Lossless.await(primary, true);
    }

    private void disturbNetwork() {
        replica(Circumstance.DISTANT_REPLICA)
                .ifPresent(replica -> Scene.link(replica).setRoundTrip(plan.roundTrip()));
        if (plan.has(Circumstance.DISTANT_PRIMARY)) {
            Scene.link(primary).setRoundTrip(plan.roundTrip());
        }
        if (plan.has(Circumstance.RECENT_STALL)) {
            Scene.link(primary).stall();
            Scene.sleep(SHORT_STALL);
            Scene.link(primary).resume();
        }
    }

    private void beginBackup(SandboxServer replica) {
        try {
            backup = replica.connect();
            try (Statement statement = backup.createStatement()) {
                if (plan.has(Circumstance.READ_LOCK)) {
                    statement.execute("FLUSH TABLES WITH READ LOCK");
                } else if (isMariaDb) {
                    statement.execute("BACKUP STAGE START");
                    statement.execute("BACKUP STAGE BLOCK_DDL");
                } else {
                    statement.execute("LOCK INSTANCE FOR BACKUP");
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot take a backup lock on " + replica + ": " + e.getMessage(), e);
        }
    }

    /** Drops the connection without waiting for the server, which may hang. */
    synchronized void endBackup() {
        if (backup != null) {
            try {
                backup.abort(Runnable::run);
            } catch (SQLException e) {
                throw new IllegalStateException("Cannot end the backup: " + e.getMessage(), e);
            }
            backup = null;
        }
    }

    @Override
    public String toString() {
        return "primary " + primary.key()
                + Stream.of(
                                Circumstance.FILTER,
                                Circumstance.READ_LOCK,
                                Circumstance.BACKUP_LOCK,
                                Circumstance.ERRANT_GTID,
                                Circumstance.RESTARTED_REPLICA,
                                Circumstance.DISTANT_REPLICA)
                        .flatMap(which -> replica(which).map(replica -> ", " + which + " " + replica.key()).stream())
                        .collect(Collectors.joining());
    }
}
