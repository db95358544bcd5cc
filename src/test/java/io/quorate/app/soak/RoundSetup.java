package io.quorate.app.soak;

import static io.quorate.app.soak.SoakEnvironment.require;

import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.gtid.GtidSet;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Applies the circumstances of a soak test round (such as TLS, a filter or a backup lock) to healthy servers, and
 * records which server each circumstance affects. */
final class RoundSetup {

    private static final Duration SHORT_STALL = Duration.ofMillis(700);

    /** Higher than the MariaDB GTID domains that the application and the second source use. */
    private static final int FIRST_ERRANT_DOMAIN = 100;

    private final SoakEnvironment environment;
    private final RoundPlan plan;
    private final boolean isMariaDb;
    private final Map<Circumstance, SandboxServer> affectedServers = new EnumMap<>(Circumstance.class);
    private GtidSet errantGtids = GtidSet.parse("");
    private Optional<LogicalBackup> olderBackup = Optional.empty();
    private boolean hasSecondChannel;
    private @Nullable Connection backupConnection;

    RoundSetup(SoakEnvironment environment, RoundPlan plan) {
        this.environment = environment;
        this.plan = plan;
        this.isMariaDb = environment.primary().distribution().isMariaDb();
    }

    // ---- the phases of a round

    /**
     * Applies the circumstances that take effect before the takeovers. The takeovers must succeed despite them.
     *
     * @param target the replica that the first takeover promotes
     */
    void beforeTakeovers(SandboxServer target) {
        environment.setBehindProxies(plan.has(Circumstance.PROXY));
        applyChannelSpec();
        if (plan.has(Circumstance.SEVERAL_DOMAINS)) {
            Application.updateInIdleDomain(environment.primary(), plan.number());
        }
        environment.application().setUsesSeveralDomains(plan.has(Circumstance.SEVERAL_DOMAINS));
        if (plan.has(Circumstance.RESET_BINARY_LOGS)) {
            affectedServers.put(Circumstance.RESET_BINARY_LOGS, target);
            BinaryLogs.reset(environment, target);
        }
        chooseReplica(Circumstance.MULTI_SOURCE, replica -> !replica.equals(target))
                .ifPresent(replica -> {
                    // MySQL's semi-sync replica plugin keeps one state for all channels. It corrupts a channel whose
                    // source
                    // differs from the others in its use of semi-sync.
                    replica.replication().stop();
                    setSemiSyncReplicaEnabled(replica, false);
                    environment.secondSource().attach(replica);
                    hasSecondChannel = true;
                });
        awaitReplicas();
        if (plan.has(Circumstance.PURGED_LOGS)) {
            BinaryLogs.purge(environment);
        }
        applyRuntimeSettings();
    }

    /** Prepares the current primary for its demotion, which happens in the last takeover before the fault. */
    void beforeDemotion() {
        SandboxServer primary = environment.primary();
        if (plan.has(Circumstance.RESTORED_FROM_OLDER_COPY)) {
            affectedServers.put(Circumstance.RESTORED_FROM_OLDER_COPY, primary);
            olderBackup = Optional.of(LogicalBackup.of(primary, environment.gtidHistories()));
            environment.awaitWrite(primary);
        }
        if (plan.has(Circumstance.PERSISTED_SETTINGS)) {
            affectedServers.put(Circumstance.PERSISTED_SETTINGS, primary);
            primary.execute("SET PERSIST read_only = OFF");
            if (plan.has(Circumstance.LOSSLESS_SEMI_SYNC)) {
                primary.execute("SET PERSIST rpl_semi_sync_source_enabled = ON");
            }
        }
    }

    /**
     * Applies the remaining circumstances. Restarts come first, because they reset runtime settings. Locks come last,
     * because they block statements.
     */
    void beforeFault() {
        affectedServer(Circumstance.PERSISTED_SETTINGS).ifPresent(this::restartWithPersistedSettings);
        // A restart would enable semi-sync on the multi-source replica.
        chooseReplica(Circumstance.RESTARTED_REPLICA, replica -> !isMultiSource(replica))
                .ifPresent(SandboxServer::restart);
        chooseReplica(Circumstance.REPLICA_POWER_LOSS, replica -> !isMultiSource(replica))
                .ifPresent(replica -> LossyCrash.crashReplica(environment, replica));
        awaitReplicas();
        if (plan.has(Circumstance.PURGED_LOGS) && olderBackup.isEmpty()) {
            BinaryLogs.purge(environment);
        }
        affectedServer(Circumstance.RESTORED_FROM_OLDER_COPY).ifPresent(this::restoreWithMissingTransactions);
        chooseReplica(Circumstance.FILTER, anyReplica -> true)
                .ifPresent(replica -> setFilter(replica, Application.TABLE));
        // Skip the restored server: its write would reuse a GTID that it lost, and so would not look errant.
        chooseReplica(
                        Circumstance.ERRANT_GTID,
                        replica -> !isAffectedBy(replica, Circumstance.RESTORED_FROM_OLDER_COPY))
                .ifPresent(this::writeErrantTransaction);
        awaitReplicas();
        if (plan.has(Circumstance.RESTARTED_PRIMARY) || plan.has(Circumstance.STALE_IO_ERRORS)) {
            restartPrimary();
        }
        if (plan.has(Circumstance.EXHAUSTED_RETRIES)) {
            environment
                    .replicas()
                    .forEach(replica ->
                            ConnectionRetries.shorten(replica, channelSpec().name()));
            awaitReplicas();
        }
        if (plan.restartsServers()) {
            applyRuntimeSettings();
        }
        // BackupLockMonitor reads only the first channel of the locked replica.
        chooseReplica(Circumstance.READ_LOCK, replica -> !isMultiSource(replica))
                .or(() -> chooseReplica(Circumstance.BACKUP_LOCK, replica -> !isMultiSource(replica)))
                .ifPresent(this::beginBackup);
        applyNetworkConditions();
    }

    /**
     * Removes the multi-source replica's second channel. Its first channel stays stopped until the replica is rebuilt.
     */
    void removeSecondChannel() {
        affectedServer(Circumstance.MULTI_SOURCE)
                .ifPresent(replica -> environment.secondSource().detach(replica));
        hasSecondChannel = false;
    }

    /**
     * Undoes the circumstances that remain after the repair. Every server must be up and replicate from the primary.
     */
    void undo() {
        SandboxServer primary = environment.primary();
        if (plan.has(Circumstance.UNUSUAL_GLOBALS)) {
            environment.servers().forEach(SessionDefaults::reset);
        }
        affectedServer(Circumstance.RESET_BINARY_LOGS)
                .ifPresent(server -> LogicalBackup.of(primary, environment.gtidHistories())
                        .rebuildAsReplica(server, primary, channelSpec()));
        if (plan.has(Circumstance.EXHAUSTED_RETRIES)) {
            environment.replicas().forEach(replica -> replica.replication().replaceChannel(primary, channelSpec()));
        }
        awaitReplicas();
    }

    // ---- affected servers

    ChannelSpec channelSpec() {
        boolean usesTls = plan.has(Circumstance.TLS);
        return new ChannelSpec(
                usesTls ? SoakEnvironment.TLS_ACCOUNT : ChannelSpec.standard().account(),
                Optional.empty(),
                Optional.empty(),
                plan.has(Circumstance.NAMED_CHANNEL) ? "east" : "",
                usesTls);
    }

    /** The server that has this circumstance, once it is applied. */
    Optional<SandboxServer> affectedServer(Circumstance circumstance) {
        return Optional.ofNullable(affectedServers.get(circumstance));
    }

    boolean isAffectedBy(SandboxServer server, Circumstance circumstance) {
        return server.equals(affectedServers.get(circumstance));
    }

    boolean isFiltered(SandboxServer server) {
        return isAffectedBy(server, Circumstance.FILTER);
    }

    boolean isMultiSource(SandboxServer server) {
        return isAffectedBy(server, Circumstance.MULTI_SOURCE);
    }

    /** Whether this server lacks rows because of a circumstance of the round. */
    boolean isIncomplete(SandboxServer server) {
        return isFiltered(server) || isAffectedBy(server, Circumstance.RESTORED_FROM_OLDER_COPY);
    }

    boolean isPromotable(SandboxServer server) {
        return !isIncomplete(server) && !isMultiSource(server);
    }

    Optional<SandboxServer> lockedReplica() {
        return affectedServer(Circumstance.READ_LOCK).or(() -> affectedServer(Circumstance.BACKUP_LOCK));
    }

    /** Transactions that the soak put on one replica and that the primary never had. */
    GtidSet errantAndSecondSourceGtids() {
        return plan.has(Circumstance.MULTI_SOURCE)
                ? errantGtids.union(environment.secondSource().transactions())
                : errantGtids;
    }

    /**
     * Requires that the replica replicates from this primary over the round's channel, and that any second channel is
     * untouched.
     */
    void requireReplicatesFrom(SandboxServer replica, SandboxServer primary) {
        awaitReplicatesFrom(replica, primary);
        List<Channel> channels = Channel.all(replica);
        require(
                channels.stream().anyMatch(channel -> channel.matches(channelSpec())),
                replica + " lost its channel name, account or TLS: " + channels);
        if (hasSecondChannel && isMultiSource(replica)) {
            environment.secondSource().assertReplicatesTo(replica);
        }
    }

    private void awaitReplicatesFrom(SandboxServer replica, SandboxServer primary) {
        if (!SoakEnvironment.eventually(
                () -> Channel.all(replica).stream().anyMatch(channel -> channel.replicatesFrom(primary)))) {
            throw new AssertionError(replica + " does not replicate from " + primary + ": " + Channel.all(replica));
        }
    }

    private void awaitReplicas() {
        environment.replicas().forEach(replica -> awaitReplicatesFrom(replica, environment.primary()));
    }

    /** Picks the replica that the plan selected for a circumstance, or the next one that is suitable. */
    private Optional<SandboxServer> chooseReplica(Circumstance circumstance, Predicate<SandboxServer> isSuitable) {
        Optional.ofNullable(plan.circumstances().get(circumstance)).ifPresent(index -> {
            List<SandboxServer> suitableReplicas = new ArrayList<>(environment.replicas());
            suitableReplicas.removeIf(isSuitable.negate());
            affectedServers.put(circumstance, suitableReplicas.get(index % suitableReplicas.size()));
        });
        return affectedServer(circumstance);
    }

    // ---- individual circumstances

    private void applyChannelSpec() {
        SandboxServer primary = environment.primary();
        primary.execute("UPDATE " + SoakEnvironment.CREDENTIALS_TABLE + " SET account = '"
                + channelSpec().account() + "'");
        environment.awaitCaughtUp(environment.replicas());
        for (SandboxServer replica : environment.replicas()) {
            if (Channel.all(replica).stream().noneMatch(channel -> channel.matches(channelSpec()))) {
                replica.replication().replaceChannel(primary, channelSpec());
            }
        }
    }

    /** @param table the table to ignore; empty to remove the filter */
    void setFilter(SandboxServer replica, String table) {
        replica.replication().stop();
        if (isMariaDb) {
            replica.execute(
                    "SET default_master_connection = '" + replica.replication().channel() + "'",
                    "SET GLOBAL replicate_ignore_table = '" + table + "'");
        } else {
            replica.execute("CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = (" + table + ")");
        }
        setSemiSyncReplicaEnabled(replica, table.isEmpty());
        if (!table.isEmpty()) {
            replica.replication().start();
        }
    }

    /**
     * Enables or disables replica-side semi-sync, effective when the I/O thread starts. A replica that cannot be a
     * catch-up donor must not acknowledge commits.
     */
    void setSemiSyncReplicaEnabled(SandboxServer replica, boolean isEnabled) {
        if (LosslessSemiSync.isAvailable(replica.distribution())) {
            replica.execute(
                    "SET GLOBAL rpl_semi_sync_" + (isMariaDb ? "slave" : "replica") + "_enabled = " + isEnabled);
        }
    }

    /**
     * On MariaDB, writes in a new GTID domain, because {@code gtid_strict_mode} would stop the SQL thread after a
     * local write in the primary's domain.
     */
    private void writeErrantTransaction(SandboxServer replica) {
        GtidHistories gtidHistories = environment.gtidHistories();
        if (isMariaDb) {
            Sql.execute(
                    replica,
                    "SET SESSION gtid_domain_id = " + (FIRST_ERRANT_DOMAIN + plan.number()),
                    "FLUSH PRIVILEGES");
        } else {
            Sql.execute(replica, "FLUSH PRIVILEGES");
        }
        errantGtids = GtidSet.parse(gtidHistories.missingOn(environment.primary(), gtidHistories.executedOn(replica)));
        if (errantGtids.isEmpty()) {
            throw new IllegalStateException(replica + " logged no errant transaction");
        }
    }

    /**
     * Restores the former primary from a backup that lacks the last transactions it wrote. The server discards events
     * with its own {@code server_id}, so it can never receive them. Like a careless operator, this method then ignores
     * the refusal of {@code rejoin}, attaches the server manually and sets its promotion rule to {@code prefer}.
     */
    private void restoreWithMissingTransactions(SandboxServer server) {
        SoakNodes nodes = environment.nodes();
        String path = SoakNodes.hostAndPortPath(server.key());
        server.replication().reset();
        setSemiSyncReplicaEnabled(server, false);
        olderBackup.orElseThrow().restore(server);
        environment.probeAll();
        require(
                nodes.runAndGetRefusal("rejoin/" + path + "/"
                                + SoakNodes.hostAndPortPath(
                                        environment.primary().key()))
                        .isPresent(),
                server + " was rejoined although it cannot receive the transactions that it lacks");
        server.replication().replaceChannel(environment.primary(), channelSpec());
        nodes.command("register-candidate/" + path + "/prefer");
        environment.awaitWrite(environment.primary());
        SoakEnvironment.await(server + " is diagnosed and tagged as incomplete", () -> {
            environment.probeAll();
            return nodes.isDiagnosed(server.key()) && nodes.isTagged(server.key(), "incomplete-data");
        });
    }

    /**
     * Removes the persisted {@code read_only} once {@code readiness} warns about it. Source-side semi-sync stays
     * persisted, so after the restart it blocks the SQL thread until the nodes disable it.
     */
    private void restartWithPersistedSettings(SandboxServer replica) {
        SoakEnvironment.await("readiness warns of the persisted read_only of " + replica, () -> {
            environment.probeAll();
            return environment
                    .nodes()
                    .readiness(environment.primary().key())
                    .filter(prediction -> prediction.warnsOf(replica, "read_only"))
                    .isPresent();
        });
        replica.execute("RESET PERSIST read_only");
        if (plan.has(Circumstance.LOSSLESS_SEMI_SYNC)) {
            replica.restart();
            SoakEnvironment.await("source-side semi-sync is disabled on " + replica, () -> {
                environment.probeAll();
                return !LosslessSemiSync.isSourceEnabled(replica);
            });
            environment.awaitCaughtUp(List.of(replica));
        }
        replica.execute("RESET PERSIST");
    }

    private void restartPrimary() {
        SandboxServer primary = environment.primary();
        String path = SoakNodes.hostAndPortPath(primary.key());
        environment.nodes().command("begin-downtime/" + path + "/soak/restart/10m");
        primary.restart();
        primary.execute("SET GLOBAL read_only = OFF");
        if (!plan.has(Circumstance.STALE_IO_ERRORS)) {
            environment.replicas().forEach(replica -> replica.replication().reconnect());
            awaitReplicas();
        }
        if (plan.requiredAcknowledgements() > 0) {
            enableSemiSync();
        }
        environment.probeAll();
        environment.nodes().command("end-downtime/" + path);
    }

    /** Applies the settings that a restart resets. */
    private void applyRuntimeSettings() {
        if (plan.requiredAcknowledgements() > 0) {
            enableSemiSync();
        }
        if (plan.has(Circumstance.UNUSUAL_GLOBALS)) {
            environment.servers().forEach(SessionDefaults::set);
        }
    }

    private void enableSemiSync() {
        int timeoutMillis = plan.has(Circumstance.LOSSLESS_SEMI_SYNC) ? 3_600_000 : 10_000;
        String settings = isMariaDb
                ? "SET GLOBAL rpl_semi_sync_master_timeout = " + timeoutMillis
                : "SET GLOBAL rpl_semi_sync_source_timeout = " + timeoutMillis
                        + ", GLOBAL rpl_semi_sync_source_wait_for_replica_count = " + plan.requiredAcknowledgements();
        environment.servers().forEach(server -> server.execute(settings));
        LosslessSemiSync.setSourceEnabled(environment.primary(), true);
    }

    private void applyNetworkConditions() {
        SandboxServer primary = environment.primary();
        chooseReplica(Circumstance.HIGH_LATENCY_REPLICA, anyReplica -> true)
                .ifPresent(replica -> SoakEnvironment.link(replica).setRoundTrip(plan.slowLinkRoundTrip()));
        if (plan.has(Circumstance.HIGH_LATENCY_PRIMARY)) {
            SoakEnvironment.link(primary).setRoundTrip(plan.slowLinkRoundTrip());
        }
        if (plan.has(Circumstance.RECENT_STALL)) {
            SoakEnvironment.link(primary).stall();
            SoakEnvironment.sleep(SHORT_STALL);
            SoakEnvironment.link(primary).resume();
        }
    }

    private void beginBackup(SandboxServer replica) {
        try {
            backupConnection = replica.connect();
            try (Statement statement = backupConnection.createStatement()) {
                statement.execute(Sql.PLAIN_SESSION);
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
        if (backupConnection != null) {
            try {
                backupConnection.abort(Runnable::run);
            } catch (SQLException e) {
                throw new IllegalStateException("Cannot end the backup: " + e.getMessage(), e);
            }
            backupConnection = null;
        }
    }

    @Override
    public String toString() {
        return "primary " + environment.primary().key()
                + affectedServers.entrySet().stream()
                        .map(entry ->
                                ", " + entry.getKey() + " " + entry.getValue().key())
                        .collect(Collectors.joining());
    }
}
