package io.quorate.health.findings;

import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.StructureWarning;
import io.quorate.model.CommitStall;
import io.quorate.model.DataErrors;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecordEntry.WritableBeforeRestart;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The rules for one server of a cluster: its diagnosis, and what its last probe shows. */
final class ServerRules {

    /** Other findings cover these warnings. */
    private static final Set<StructureWarning> COVERED_WARNINGS =
            EnumSet.of(StructureWarning.ERRANT_GTID, StructureWarning.NO_WRITABLE_PRIMARY);

    /** Longer than a probe goes on reporting a single burst of refused connections. */
    private static final Duration LASTING_REFUSAL = Duration.ofMillis(4500);

    private final ClusterFacts facts;
    private final Member server;
    private final InstanceKey key;

    private ServerRules(ClusterFacts facts, Member server) {
        this.facts = facts;
        this.server = server;
        this.key = server.key();
    }

    static List<DraftFinding> evaluate(ClusterFacts facts, Member server) {
        return new ServerRules(facts, server).evaluate();
    }

    /** Only the findings that do not come and go while a recovery changes the topology. */
    static List<DraftFinding> lastingFindings(ClusterFacts facts, Member server) {
        ServerRules rules = new ServerRules(facts, server);
        Optional<DraftFinding> unreachable = server.observation()
                .failure()
                .map(failure -> rules.unreachableReplica().withSince(facts.unreachableSince(server)));
        return Stream.of(unreachable, ErrantFindings.of(facts, server), DataErrorFindings.of(facts, server))
                .flatMap(Optional::stream)
                .map(rules::asInfoIfExcluded)
                .toList();
    }

    private List<DraftFinding> evaluate() {
        List<DraftFinding> findings = new ArrayList<>();
        if (server.observation().failure().isPresent()) {
            findings.add(failedProbe());
        } else {
            diagnosed().ifPresent(findings::add);
            server.instance().ifPresent(instance -> {
                readOnlyPrimary(instance).ifPresent(findings::add);
                unusablePrimary(instance).ifPresent(findings::add);
                replication(instance).ifPresent(findings::add);
                groupMembership(instance).ifPresent(findings::add);
            });
        }
        ErrantFindings.of(facts, server).map(this::asInfoIfExcluded).ifPresent(findings::add);
        DataErrorFindings.of(facts, server).map(this::asInfoIfExcluded).ifPresent(findings::add);
        findings.addAll(structureWarnings());
        return findings;
    }

    private boolean isPrimary() {
        return (server.depth() == 0 || server.isCoPrimary())
                && facts.topology()
                        .primary()
                        .filter(primary -> primary.key().equals(key))
                        .isPresent();
    }

    /**
     * A server on its own may be a spare or a restored backup. It is neither if a failover has left it as the only one,
     * or if it took writes until a restart or a fence.
     */
    private boolean mayBeSpare() {
        return facts.cluster().size() == 1
                && facts.leftBehind().isEmpty()
                && facts.activeRecoveries().isEmpty()
                && !facts.isPrimaryByHistory().test(key)
                && !server.record().has(WritableBeforeRestart.class)
                && !server.record().has(IsolationFence.class);
    }

    private DraftFinding failedProbe() {
        Optional<DiagnosisCode> code = facts.diagnosisOf(key).map(Diagnosis::code);
        boolean needsFailover = code.flatMap(DiagnosisCode::recovery)
                .filter(RecoveryKind::replacesPrimary)
                .isPresent();
        if (!needsFailover && !isPrimary()) {
            return diagnosed().orElseGet(this::unreachableReplica).withSince(facts.unreachableSince(server));
        }
        if (code.isEmpty()
                && server.instance().flatMap(Instance::group).isPresent()
                && server.observation().failure().orElseThrow().isUnreachable()) {
            return facts.finding(
                            FindingCode.PRIMARY_UNREACHABLE,
                            server,
                            "Primary " + key + " is unreachable",
                            Actions.showServer(
                                    "Group Replication elects a new primary if a majority of members remains."))
                    .withSince(facts.unreachableSince(server));
        }
        return diagnosed()
                .filter(finding -> finding.code() == FindingCode.TOO_MANY_CONNECTIONS)
                .orElseGet(() -> PrimaryFailureRules.ofUnreachable(facts, server));
    }

    private DraftFinding unreachableReplica() {
        ProbeFailure failure = server.observation().failure().orElseThrow();
        return asInfoIfExcluded(facts.finding(
                FindingCode.SERVER_UNREACHABLE,
                server,
                key + (failure.isUnreachable() ? " is unreachable" : " cannot be probed: " + failure.message()),
                Actions.showServer("Check the server and the network, or forget the server if it is retired."
                        + (server.instance().flatMap(Instance::group).isPresent()
                                ? " Its replication group continues if a majority of members remains."
                                : ""))));
    }

    private Optional<DraftFinding> diagnosed() {
        return facts.diagnosisOf(key)
                .filter(diagnosis -> !diagnosis.isIgnored())
                .flatMap(diagnosis -> codeOf(diagnosis.code())
                        .map(code -> facts.finding(code, server, describe(diagnosis), diagnosisAction(diagnosis))
                                .withSeverity(severityOf(diagnosis))
                                .silencedIf(diagnosis.areReplicasDowntimed())));
    }

    private String describe(Diagnosis diagnosis) {
        String description = diagnosis.description();
        return "On " + key + ", " + description.substring(0, 1).toLowerCase(Locale.ROOT) + description.substring(1);
    }

    private FindingAction diagnosisAction(Diagnosis diagnosis) {
        Optional<FindingAction> remedy = commandFor(diagnosis.code());
        if (remedy.isPresent()) {
            return remedy.get();
        }
        Optional<FindingAction> unblock = DurabilityFindings.blockedCommits(facts, server)
                .map(DraftFinding::action)
                .filter(action -> diagnosis.code() != DiagnosisCode.MULTIPLE_WRITABLE_PRIMARIES)
                .or(() -> codeOf(diagnosis.code())
                        .filter(FindingCode.REPLICAS_NOT_REPLICATING::equals)
                        .flatMap(code -> facts.startableReplicaOf(key, replica -> true))
                        .map(Actions::startReplicaOfSubject));
        if (unblock.isPresent()) {
            return unblock.get();
        }
        if (diagnosis.code() == DiagnosisCode.STUCK_REPLICA
                && diagnosis.facts().threads().storageStall().isPresent()) {
            return Actions.showServer(
                    "Check the volumes of its data, relay logs and binary logs. Free space, or repair the disk.");
        }
        if (diagnosis.code() == DiagnosisCode.REFUSES_CLIENTS
                && diagnosis.actionability().recovery().isEmpty()) {
            return Actions.showServer("Look for blocked queries and connection leaks. The counters Connection_errors_%"
                    + " show whether the server lacks connections, file descriptors or threads.");
        }
        if (diagnosis.code() == DiagnosisCode.PRIMARY_CANNOT_WRITE
                && diagnosis.actionability().recovery().isEmpty()) {
            return Actions.showServer(
                    switch (diagnosis.facts().writes().commitStall().orElse(CommitStall.STORAGE)) {
                        case LOCK ->
                            "End the session that holds the lock, or the long query that a FLUSH or a schema change waits for.";
                        case INSERTS_FAIL, TABLES_FULL ->
                            "Read the error that the clients get. If a table is full, free disk space, or run force-master-failover.";
                        default ->
                            "Check the disk. If the binary log file still grows, wait for the large commit. If the disk is full, free space. If the disk has failed, stop the server, so that it is replaced.";
                    });
        }
        return diagnosis
                .actionability()
                .recovery()
                .flatMap(kind -> facts.forecasts().ofFailure(key))
                .map(forecast -> PrimaryFailureRules.action(facts, server, forecast))
                .orElseGet(() -> Actions.explain(facts.cluster()));
    }

    /** The command that ends this diagnosis, whatever else is wrong. */
    private Optional<FindingAction> commandFor(DiagnosisCode code) {
        return switch (code) {
            case WRITABLE_REPLICA -> Optional.of(Actions.setReadOnly(key));
            case PRIMARY_IDENTITY_CHANGED -> Optional.of(Actions.replacePrimaryThatLostData(facts.cluster()));
            case PRIMARY_ROLE_NOT_RESTORED ->
                Optional.of(Actions.command(
                        Kind.SHOW_SERVER, "Restore the settings from before the restart.", "set-writeable", key));
            case REPLICA_AWAITS_SEMI_SYNC ->
                Optional.of(Actions.command(
                        Kind.SHOW_SERVER,
                        "Disable source-side semi-sync on the replica, also in its option file.",
                        "disable-semi-sync-source",
                        key));
            default -> Optional.empty();
        };
    }

    /** Empty for a diagnosis that another rule reports, such as the failure of a primary or of a single replica. */
    private static Optional<FindingCode> codeOf(DiagnosisCode code) {
        return Optional.ofNullable(
                switch (code) {
                    case TOO_MANY_CONNECTIONS, REFUSES_CLIENTS -> FindingCode.TOO_MANY_CONNECTIONS;
                    case PRIMARY_IDENTITY_CHANGED -> FindingCode.PRIMARY_IDENTITY_CHANGED;
                    case MULTIPLE_WRITABLE_PRIMARIES -> FindingCode.MULTIPLE_PRIMARIES;
                    case PRIMARY_CANNOT_WRITE -> FindingCode.PRIMARY_CANNOT_WRITE;
                    case PRIMARY_ROLE_NOT_RESTORED -> FindingCode.PRIMARY_ROLE_NOT_RESTORED;
                    case LOCKED_SEMI_SYNC_PRIMARY,
                            LOCKED_SEMI_SYNC_PRIMARY_HYPOTHESIS,
                            PRIMARY_WITH_TOO_MANY_SEMI_SYNC_REPLICAS,
                            REPLICA_AWAITS_SEMI_SYNC -> FindingCode.SEMI_SYNC_MISMATCH;
                    case ALL_PRIMARY_REPLICAS_NOT_REPLICATING,
                            ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD,
                            ALL_CO_PRIMARY_REPLICAS_NOT_REPLICATING,
                            ALL_INTERMEDIATE_SOURCE_REPLICAS_FAILING_TO_CONNECT_OR_DEAD,
                            ALL_INTERMEDIATE_SOURCE_REPLICAS_NOT_REPLICATING -> FindingCode.REPLICAS_NOT_REPLICATING;
                    case UNREACHABLE_CO_PRIMARY,
                            DEAD_INTERMEDIATE_SOURCE,
                            DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA,
                            DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA_FAILING_TO_CONNECT,
                            DEAD_INTERMEDIATE_SOURCE_AND_SOME_REPLICAS,
                            DEAD_INTERMEDIATE_SOURCE_AND_REPLICAS,
                            UNREACHABLE_INTERMEDIATE_SOURCE,
                            UNREACHABLE_INTERMEDIATE_SOURCE_WITH_LAGGING_REPLICAS,
                            DEAD_GROUP_MEMBER_WITH_REPLICAS -> FindingCode.SOURCE_UNREACHABLE;
                    case INCOMPLETE_REPLICA -> FindingCode.REPLICA_INCOMPLETE;
                    case STUCK_REPLICA -> FindingCode.REPLICA_STUCK;
                    case WRITABLE_REPLICA -> FindingCode.REPLICA_WRITABLE;
                    case NO_PROBLEM,
                            PRIMARY_WITHOUT_REPLICAS,
                            NO_WRITABLE_PRIMARY,
                            DEAD_PRIMARY,
                            DEAD_PRIMARY_WITHOUT_REPLICAS,
                            DEAD_PRIMARY_AND_REPLICAS,
                            DEAD_PRIMARY_AND_SOME_REPLICAS,
                            UNREACHABLE_PRIMARY,
                            UNREACHABLE_PRIMARY_WITH_LAGGING_REPLICAS,
                            DEAD_CO_PRIMARY,
                            DEAD_CO_PRIMARY_AND_SOME_REPLICAS,
                            PRIMARY_SINGLE_REPLICA_NOT_REPLICATING,
                            PRIMARY_SINGLE_REPLICA_DEAD,
                            BINLOG_SERVER_FAILING_TO_CONNECT_TO_SOURCE,
                            FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY -> null;
                });
    }

    private FindingSeverity severityOf(Diagnosis diagnosis) {
        if (diagnosis.code() == DiagnosisCode.REFUSES_CLIENTS
                && isPrimary()
                && diagnosis.facts().writes().clientRefusalDuration().compareTo(LASTING_REFUSAL) >= 0) {
            return FindingSeverity.CRITICAL;
        }
        return switch (diagnosis.code().severity()) {
            case CRITICAL -> FindingSeverity.CRITICAL;
            case WARNING -> FindingSeverity.WARNING;
            case NOTICE, NONE -> FindingSeverity.INFO;
        };
    }

    private Optional<DraftFinding> readOnlyPrimary(Instance instance) {
        if (!instance.isReadOnly() || mayBeSpare() || !isPrimary()) {
            return Optional.empty();
        }
        // A primary that has lost transactions would reuse their GTIDs.
        FindingAction action = facts.diagnosisOf(key)
                .map(Diagnosis::code)
                .filter(DiagnosisCode.PRIMARY_IDENTITY_CHANGED::equals)
                .flatMap(this::commandFor)
                .or(
                        () -> server.record()
                                .get(WritesToRestore.class)
                                .map(
                                        undo -> Actions.showServer(
                                                "The replica that recovery " + undo.recoveryId()
                                                        + " was promoting may be writable. Quorate restores writes if that replica answers within "
                                                        + WritesToRestore.TIME_LIMIT.toMinutes()
                                                        + " minutes and has no commits of its own. Before you run set-writeable yourself, make sure that it is read-only or stopped.")))
                .or(
                        () -> facts.statuses()
                                .fenceOf(key)
                                .filter(ServerStatus::isLeftBehind)
                                .map(
                                        fence -> Actions.showServer(
                                                "The server is fenced, because " + fence.primary()
                                                        + " may have replaced it. Before you run set-writeable, make sure that the other server is read-only or stopped.")))
                .orElseGet(() -> Actions.command(
                        Kind.SHOW_SERVER,
                        "Check that the server has all the data, then make it writable.",
                        "set-writeable",
                        key));
        return Optional.of(facts.finding(
                FindingCode.PRIMARY_READ_ONLY,
                server,
                "Primary " + key + " is read-only, so the cluster accepts no writes",
                action));
    }

    /** A primary that answers probes and is not read-only, but turns applications away or does not log their writes. */
    private Optional<DraftFinding> unusablePrimary(Instance instance) {
        if (instance.isReadOnly() || mayBeSpare() || !isPrimary()) {
            return Optional.empty();
        }
        if (ReplicationGaps.takesUnloggedWrites(server)) {
            return Optional.of(
                    facts.finding(
                            FindingCode.PRIMARY_NOT_LOGGING,
                            server,
                            "Primary " + key + " takes writes without a binary log, so they reach no replica",
                            Actions.showServer(
                                    "Fix the cause that its error log names, restart it with log_bin, and rebuild its replicas.")));
        }
        return instance.settings()
                .settingThatRejectsWrites()
                .map(setting -> facts.finding(
                        FindingCode.PRIMARY_CANNOT_WRITE,
                        server,
                        "Applications cannot write to the primary " + key + ", because " + setting + " is ON",
                        Actions.showServer(
                                setting.equals("innodb_read_only")
                                        ? "Restart the primary without innodb_read_only."
                                        : "Run SET GLOBAL " + setting + " = OFF on the primary.")));
    }

    private Optional<DraftFinding> replication(Instance instance) {
        if (!instance.isReplica()) {
            return Optional.empty();
        }
        if (!instance.isReplicating()) {
            return instance.channel()
                    .filter(channel -> !isExplainedBySourceFailure(channel))
                    .map(this::stoppedReplication)
                    .map(finding -> finding.asInfoIf(server.annotations().isInMaintenanceAt(facts.now())))
                    .map(this::asInfoIfExcluded);
        }
        Duration limit = facts.settings().thresholds().reasonableLag();
        if (!server.lag().isKnown() || server.isLagWithin(limit)) {
            return Optional.empty();
        }
        return Optional.of(asInfoIfExcluded(facts.finding(
                FindingCode.REPLICATION_LAG,
                server,
                "Replica " + key + " lags by more than the limit of " + limit.toSeconds() + " s",
                Actions.showServer("Look for long transactions and for load on the replica."))));
    }

    /** A replica that only cannot reach its failed source has no finding of its own, so that one outage is one alert. */
    private boolean isExplainedBySourceFailure(ReplicationChannel channel) {
        return channel.sqlThread() == ThreadState.RUNNING
                && !channel.isStoppedByOperator()
                && facts.topology()
                        .sourceOf(key)
                        .filter(source -> source.observation().failure().isPresent())
                        .isPresent();
    }

    private DraftFinding stoppedReplication(ReplicationChannel channel) {
        Optional<ReplicationError> error = Stream.of(channel.sqlError(), channel.ioError())
                .filter(ReplicationError::isPresent)
                .findFirst();
        // The SQL thread's message is a summary that names the table, and has no row values.
        String detail = channel.sqlError().message().isEmpty()
                ? ""
                : ": " + channel.sqlError().message();
        String message = error.map(found -> "Replication on " + key + " fails with error " + found.number() + detail)
                .orElse("Replica " + key + " is not replicating");
        FindingAction action = error.map(found -> found.isAccessDenied()
                        ? Actions.command(
                                Kind.START_REPLICATION,
                                "The source denies the replica's account. Once Quorate's configuration has the current replication password, start replication, which tries that password.",
                                "start-replica",
                                key)
                        : Actions.showServer(
                                server.instance()
                                                .flatMap(DataErrors::reportedBy)
                                                .isPresent()
                                        ? "The replica's data differs from its source's. Correct it on the replica with sql_log_bin = 0 and start replication, or rebuild the replica. Skipping the transaction leaves the difference."
                                        : "Fix the cause of the replica's error, then start replication."))
                .orElseGet(() -> Actions.startReplica(key));
        return facts.finding(FindingCode.REPLICATION_STOPPED, server, message, action);
    }

    private Optional<DraftFinding> groupMembership(Instance instance) {
        return instance.group()
                .filter(group -> !group.state().equals("ONLINE"))
                .map(group -> asInfoIfExcluded(facts.finding(
                        FindingCode.GROUP_MEMBER_NOT_ONLINE,
                        server,
                        "Group member " + key + " is " + group.state(),
                        Actions.showServer("Check the member's error log."))));
    }

    private List<DraftFinding> structureWarnings() {
        return facts.cluster().diagnoses().stream()
                .filter(diagnosis -> diagnosis.key().equals(key) && !diagnosis.isIgnored())
                .flatMap(diagnosis -> diagnosis.warnings().stream())
                .filter(warning -> !COVERED_WARNINGS.contains(warning))
                // Like orchestrator, the analysis also gives these warnings if it cannot reach any replica to ask.
                .filter(warning -> facts.topology().replicasOf(key).stream().anyMatch(Member::isLastCheckValid)
                        || (warning != StructureWarning.NO_FAILOVER_SUPPORT
                                && warning != StructureWarning.NO_LOGGING_REPLICAS
                                && warning != StructureWarning.DIFFERENT_GTID_MODES))
                .map(warning -> facts.finding(
                                FindingCode.STRUCTURE_WARNING,
                                server,
                                "On " + key + ", " + warning.meaning().replace("`", ""),
                                Actions.showReadiness(facts.cluster()))
                        .withSubject(key + ":" + warning.name().toLowerCase(Locale.ROOT)))
                .toList();
    }

    private DraftFinding asInfoIfExcluded(DraftFinding finding) {
        return finding.asInfoIf(facts.settings().isExcludedFromProblems().test(key));
    }
}
