package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.recovery.plan.readiness.Warning.Kind;
import io.quorate.model.ApplierSettings;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LoginObstacles;
import io.quorate.model.LoginVerdict;
import io.quorate.model.Member;
import io.quorate.model.PersistedConflicts;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.SettingRule;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A readiness prediction rests on the assumptions listed in {@code docs/reference/recovery/readiness.md}. This class
 * produces a warning for each assumption that the latest probes contradict or cannot verify.
 */
final class AssumptionWarnings {

    private final ReadinessEvaluator readinessEvaluator;
    private final List<Warning> warnings = new ArrayList<>();
    private final Map<Long, Instance> serversById = new HashMap<>();

    private AssumptionWarnings(ReadinessEvaluator readinessEvaluator) {
        this.readinessEvaluator = readinessEvaluator;
    }

    static List<Warning> of(ReadinessEvaluator readinessEvaluator) {
        Topology topology = readinessEvaluator.snapshot().topology();
        AssumptionWarnings collector = new AssumptionWarnings(readinessEvaluator);
        Optional<InstanceKey> primary = topology.primary().map(Member::key);
        topology.members().stream()
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.instance().stream())
                .forEach(server -> collector.checkServer(server, primary.equals(Optional.of(server.key()))));
        return collector.warnings;
    }

    private void addWarning(Kind kind, String message) {
        warnings.add(new Warning(kind, message));
    }

    private void checkServer(Instance server, boolean isPrimary) {
        server.impairments()
                .queryErrors()
                .forEach((subject, error) -> addWarning(
                        Kind.UNANSWERED_QUERY,
                        server.key() + " did not answer the query for " + subject + ": " + error));
        checkServerId(server);
        server.impairments().loginObstacles().ifPresent(obstacles -> checkLogins(server.key(), obstacles));
        // Group Replication sets read_only itself, and neither semi-sync nor a failover by Quorate applies.
        if (server.group().isPresent() || server.isBinlogServer()) {
            return;
        }
        if (isPrimary) {
            checkPrimary(server);
        } else {
            server.channel().ifPresent(channel -> checkReplica(server, channel));
            checkSyncingPrivilege(server);
        }
    }

    private void checkLogins(InstanceKey server, LoginObstacles obstacles) {
        if (obstacles.forNode().state() == LoginVerdict.State.UNKNOWN) {
            addWarning(
                    Kind.UNANSWERED_QUERY,
                    "a new connection to " + server + " has not been confirmed yet: "
                            + obstacles.forNode().reason());
        }
        if (obstacles.lacksTls()) {
            addWarning(
                    Kind.REPLICATION_ACCOUNT,
                    server + " offers no TLS, so it gets no password: a failover works, but a takeover and the"
                            + " rejoin of a former primary are refused; give it a certificate with quorate prepare");
        }
    }

    private void checkSyncingPrivilege(Instance replica) {
        if (readinessEvaluator.rules().policy().promotion().relaxesSyncing()
                && replica.impairments().lacksSyncingPrivilege()) {
            addWarning(
                    Kind.MISSING_PRIVILEGE,
                    "the topology account may not relax syncing on " + replica.key()
                            + ", so a long backlog would delay its promotion; run quorate prepare --with relax-syncing");
        }
    }

    private void checkServerId(Instance server) {
        Instance other = serversById.putIfAbsent(server.serverId(), server);
        if (other != null && !other.isBinlogServer() && !server.isBinlogServer()) {
            addWarning(
                    Kind.UNSAFE_SETTING,
                    other.key() + " and " + server.key() + " both have server_id " + server.serverId()
                            + ", so neither can replicate the other's transactions; give each server its own ID");
        }
    }

    private void checkPrimary(Instance primary) {
        SemiSync semiSync = primary.semiSync();
        PersistedConflicts.asPrimary(
                        primary,
                        semiSync.sourceEnabled(),
                        readinessEvaluator.rules().analysis().recoversReadOnlyPrimary()
                                || readinessEvaluator
                                        .rules()
                                        .policy()
                                        .durability()
                                        .reopensPrimary())
                .forEach(message -> addWarning(Kind.PERSISTED_SETTING, message));
        if (!semiSync.sourceEnabled()) {
            return;
        }
        if (!semiSync.isLossless()) {
            addWarning(
                    Kind.UNSAFE_SETTING,
                    "sessions on " + primary.key() + " can read commits that no replica has yet, and a failover can"
                            + " lose those; set the semi-sync wait point to AFTER_SYNC");
        }
        for (SettingRule rule : SettingRule.DURABILITY) {
            checkRule(
                    Kind.UNSAFE_SETTING,
                    primary,
                    rule,
                    "after a power loss it can restart without acknowledged commits");
        }
    }

    private void checkRule(Kind kind, Instance server, SettingRule rule, String effect) {
        rule.wrongValue(server.settings(), server.version())
                .ifPresent(value -> addWarning(
                        kind,
                        server.key() + " has " + rule.nameOn(server.version()) + "=" + value + ": " + effect
                                + "; set it to " + rule.wantedValue()));
    }

    private void checkReplica(Instance replica, ReplicationChannel channel) {
        InstanceKey key = replica.key();
        PersistedConflicts.asReplica(replica).forEach(message -> addWarning(Kind.PERSISTED_SETTING, message));
        ApplierSettings.errorSkippingSetting(replica)
                .ifPresent(setting -> addWarning(
                        Kind.UNSAFE_SETTING,
                        key + " has " + setting + ", so it can lack changes although its GTIDs are complete;"
                                + " remove the setting and compare its tables with the primary's"));
        if (replica.usesMariaDbGtid()) {
            checkRule(
                    Kind.UNSAFE_SETTING,
                    replica,
                    SettingRule.GTID_STRICT_MODE,
                    "it would apply the transactions of a diverged source");
        }
        if (!replica.replicationCredentialsAvailable()) {
            checkRule(
                    Kind.REPLICATION_ACCOUNT,
                    replica,
                    SettingRule.SOURCE_INFO_REPOSITORY,
                    "its replication account cannot be read for a former primary");
        }
        if (replica.settings().isOn("offline_mode")) {
            addWarning(Kind.UNSAFE_SETTING, key + " has offline_mode=ON and would refuse clients after a promotion");
        }
        if (replica.settings().isOn("transaction_read_only")) {
            addWarning(
                    Kind.UNSAFE_SETTING,
                    key + " has transaction_read_only=ON, so its applier would fail when a failover restarts it;"
                            + " set it to OFF and use read_only instead");
        }
        if (replica.binaryLog().canBeIntermediateSource()
                && replica.semiSync().hasTooFewReplicas()
                && replica.semiSync().waitsWithoutReplicas()) {
            addWarning(
                    Kind.UNSAFE_SETTING,
                    "replica " + key + " has the source side of semi-sync enabled, so its applier waits for"
                            + " acknowledgements that no replica sends; run: quorate-client disable-semi-sync-master "
                            + ShellWord.of(key));
        }
        if (replica.losesAccountOnStop(channel.name())) {
            addWarning(
                    Kind.REPLICATION_ACCOUNT,
                    key
                            + " has no stored replication user and password, so it may not connect once a failover has restarted its"
                            + " I/O thread; set ReplicationCredentialsQuery, or store the account with CHANGE"
                            + " REPLICATION SOURCE TO");
        }
        ReplicaHealth.findStallDiagnosis(key, readinessEvaluator.snapshot().diagnoses())
                .map(ReplicaHealth::describe)
                .or(() -> describeStoppedThread(channel)
                        .map(threadProblem -> key + " does not replicate: " + threadProblem))
                .ifPresent(message -> addWarning(Kind.UNHEALTHY_REPLICA, message));
    }

    private Optional<String> describeStoppedThread(ReplicationChannel channel) {
        if (!channel.sqlThread().isRunning()) {
            return Optional.of("its SQL thread is stopped"
                    + (channel.sqlError().isPresent() ? " with error " + channel.sqlError() : ""));
        }
        boolean isSourceReachable = readinessEvaluator
                .snapshot()
                .topology()
                .member(channel.source())
                .filter(Member::isLastCheckValid)
                .isPresent();
        return channel.ioThread().isRunning() || !isSourceReachable
                ? Optional.empty()
                : Optional.of("its I/O thread is not connected"
                        + (channel.ioError().isPresent() ? ", with error " + channel.ioError() : ""));
    }
}
