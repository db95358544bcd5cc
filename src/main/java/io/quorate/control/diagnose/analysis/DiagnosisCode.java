package io.quorate.control.diagnose.analysis;

import static io.quorate.control.diagnose.analysis.Handling.DETECT;
import static io.quorate.control.diagnose.analysis.Handling.RECOVER;
import static io.quorate.control.diagnose.analysis.Handling.RECOVER_IF_CONFIRMED;
import static io.quorate.control.diagnose.analysis.Handling.SHOW;
import static io.quorate.control.diagnose.analysis.Severity.CRITICAL;
import static io.quorate.control.diagnose.analysis.Severity.NONE;
import static io.quorate.control.diagnose.analysis.Severity.NOTICE;
import static io.quorate.control.diagnose.analysis.Severity.WARNING;

import io.quorate.model.RecoveryKind;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A problem of one server. A server has one code at a time, and any number of {@link StructureWarning}s. {@link Rules}
 * defines the conditions, and {@code docs/reference/analysis-codes.md} lists them for operators.
 */
public enum DiagnosisCode {
    NO_PROBLEM("NoProblem", NONE, ServerRole.ANY, SHOW, null, "nothing is wrong"),

    TOO_MANY_CONNECTIONS(
            "TooManyConnections",
            CRITICAL,
            ServerRole.ANY,
            DETECT,
            null,
            "running, but has reached its connection limit and refuses all connections, including" + " Quorate's"),

    DEAD_PRIMARY_WITHOUT_REPLICAS(
            "DeadMasterWithoutReplicas", CRITICAL, ServerRole.PRIMARY, SHOW, null, "unreachable, and has no replicas"),
    DEAD_PRIMARY(
            "DeadMaster",
            CRITICAL,
            ServerRole.PRIMARY,
            RECOVER_IF_CONFIRMED,
            RecoveryKind.PRIMARY,
            "unreachable; all its replicas are reachable, but none of them is replicating"),
    DEAD_PRIMARY_AND_REPLICAS(
            "DeadMasterAndReplicas",
            CRITICAL,
            ServerRole.PRIMARY,
            DETECT,
            null,
            "unreachable, and so are all its replicas: possibly a network fault on Quorate's side"),
    DEAD_PRIMARY_AND_SOME_REPLICAS(
            "DeadMasterAndSomeReplicas",
            CRITICAL,
            ServerRole.PRIMARY,
            RECOVER_IF_CONFIRMED,
            RecoveryKind.PRIMARY,
            "unreachable, as are some replicas; no reachable replica is replicating"),
    UNREACHABLE_PRIMARY_WITH_LAGGING_REPLICAS(
            "UnreachableMasterWithLaggingReplicas",
            CRITICAL,
            ServerRole.PRIMARY,
            DETECT,
            null,
            "unreachable; some replicas are replicating, but all are lagging, so the server may be hung"),
    UNREACHABLE_PRIMARY(
            "UnreachableMaster",
            WARNING,
            ServerRole.PRIMARY,
            DETECT,
            null,
            "unreachable from Quorate, but some of its replicas still reach it"),

    PRIMARY_IDENTITY_CHANGED(
            "MasterIdentityChanged",
            CRITICAL,
            ServerRole.PRIMARY,
            DETECT,
            null,
            "reachable, but reinitialized, restored or replaced: it lacks transactions that its"
                    + " replicas received from it"),
    MULTIPLE_WRITABLE_PRIMARIES(
            "MultipleWriteableMasters",
            CRITICAL,
            ServerRole.PRIMARY,
            DETECT,
            null,
            "writable, and so is another primary or co-primary of the same cluster"),

    LOCKED_SEMI_SYNC_PRIMARY(
            "LockedSemiSyncMaster",
            CRITICAL,
            ServerRole.PRIMARY,
            RECOVER,
            RecoveryKind.SEMI_SYNC,
            "commits are blocked: too few semi-synchronous replicas to acknowledge them"),
    LOCKED_SEMI_SYNC_PRIMARY_HYPOTHESIS(
            "LockedSemiSyncMasterHypothesis",
            WARNING,
            ServerRole.PRIMARY,
            SHOW,
            null,
            "has too few semi-synchronous replicas, but commits have not been blocked long enough for"
                    + " `LockedSemiSyncMaster`"),
    PRIMARY_WITH_TOO_MANY_SEMI_SYNC_REPLICAS(
            "MasterWithTooManySemiSyncReplicas",
            NOTICE,
            ServerRole.PRIMARY,
            RECOVER,
            RecoveryKind.SEMI_SYNC,
            "has more semi-synchronous replicas than it waits for; reported only if"
                    + " `EnforceExactSemiSyncReplicas` is enabled"),
    NO_WRITABLE_PRIMARY(
            "NoWriteableMasterStructureWarning",
            CRITICAL,
            ServerRole.PRIMARY,
            RECOVER,
            RecoveryKind.WRITABILITY,
            "read-only; reported as a code only if `RecoverNonWriteableMaster` is enabled"),
    PRIMARY_CANNOT_WRITE(
            "MasterCannotWrite",
            CRITICAL,
            ServerRole.PRIMARY,
            DETECT,
            null,
            "reachable and writable, but cannot commit: its disk is full or stalled, or a session holds"
                    + " a lock. The primary is replaced only if"
                    + " `ReplacePrimaryThatCannotWrite` is enabled and the write probe proves a full disk,"
                    + " or a stalled disk of a lossless primary"),

    PRIMARY_ROLE_NOT_RESTORED(
            "MasterRoleNotRestored",
            CRITICAL,
            ServerRole.PRIMARY,
            RECOVER,
            RecoveryKind.WRITABILITY,
            "writable after a restart, but has lost its semi-sync settings or its running event"
                    + " scheduler. Quorate restores them only if `RecoverNonWriteableMaster` is enabled"),
    PRIMARY_SINGLE_REPLICA_NOT_REPLICATING(
            "MasterSingleReplicaNotReplicating",
            WARNING,
            ServerRole.PRIMARY,
            SHOW,
            null,
            "its only replica does not replicate"),
    PRIMARY_SINGLE_REPLICA_DEAD(
            "MasterSingleReplicaDead", WARNING, ServerRole.PRIMARY, SHOW, null, "its only replica is unreachable"),
    ALL_PRIMARY_REPLICAS_NOT_REPLICATING(
            "AllMasterReplicasNotReplicating",
            CRITICAL,
            ServerRole.PRIMARY,
            DETECT,
            null,
            "reachable, but none of its replicas is replicating"),
    ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD(
            "AllMasterReplicasNotReplicatingOrDead",
            CRITICAL,
            ServerRole.PRIMARY,
            DETECT,
            null,
            "reachable, but each replica is unreachable or does not replicate"),

    DEAD_CO_PRIMARY(
            "DeadCoMaster",
            CRITICAL,
            ServerRole.CO_PRIMARY,
            RECOVER_IF_CONFIRMED,
            RecoveryKind.CO_PRIMARY,
            "unreachable; all its replicas are reachable, but none of them is replicating"),
    DEAD_CO_PRIMARY_AND_SOME_REPLICAS(
            "DeadCoMasterAndSomeReplicas",
            CRITICAL,
            ServerRole.CO_PRIMARY,
            RECOVER_IF_CONFIRMED,
            RecoveryKind.CO_PRIMARY,
            "unreachable, as are some replicas; no reachable replica is replicating"),
    UNREACHABLE_CO_PRIMARY(
            "UnreachableCoMaster",
            WARNING,
            ServerRole.CO_PRIMARY,
            SHOW,
            null,
            "unreachable from Quorate, but some of its replicas still reach it"),
    ALL_CO_PRIMARY_REPLICAS_NOT_REPLICATING(
            "AllCoMasterReplicasNotReplicating",
            WARNING,
            ServerRole.CO_PRIMARY,
            SHOW,
            null,
            "reachable, but each replica is unreachable or does not replicate"),

    DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA_FAILING_TO_CONNECT(
            "DeadIntermediateMasterWithSingleReplicaFailingToConnect",
            CRITICAL,
            ServerRole.INTERMEDIATE_SOURCE,
            RECOVER_IF_CONFIRMED,
            RecoveryKind.INTERMEDIATE_SOURCE,
            "unreachable; its only replica cannot connect to it either"),
    DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA(
            "DeadIntermediateMasterWithSingleReplica",
            WARNING,
            ServerRole.INTERMEDIATE_SOURCE,
            SHOW,
            null,
            "unreachable; its only replica is not replicating, for a reason other than a connection" + " error"),
    DEAD_INTERMEDIATE_SOURCE(
            "DeadIntermediateMaster",
            CRITICAL,
            ServerRole.INTERMEDIATE_SOURCE,
            RECOVER_IF_CONFIRMED,
            RecoveryKind.INTERMEDIATE_SOURCE,
            "unreachable; all its replicas are reachable, but none of them is replicating"),
    DEAD_INTERMEDIATE_SOURCE_AND_SOME_REPLICAS(
            "DeadIntermediateMasterAndSomeReplicas",
            CRITICAL,
            ServerRole.INTERMEDIATE_SOURCE,
            RECOVER_IF_CONFIRMED,
            RecoveryKind.INTERMEDIATE_SOURCE,
            "unreachable, as are some replicas; no reachable replica is replicating"),
    DEAD_INTERMEDIATE_SOURCE_AND_REPLICAS(
            "DeadIntermediateMasterAndReplicas",
            CRITICAL,
            ServerRole.INTERMEDIATE_SOURCE,
            DETECT,
            null,
            "unreachable, and so are all its replicas (also applies to a co-primary)"),
    UNREACHABLE_INTERMEDIATE_SOURCE_WITH_LAGGING_REPLICAS(
            "UnreachableIntermediateMasterWithLaggingReplicas",
            WARNING,
            ServerRole.INTERMEDIATE_SOURCE,
            DETECT,
            null,
            "unreachable; some replicas are replicating, but all are lagging, so the server may be hung"),
    UNREACHABLE_INTERMEDIATE_SOURCE(
            "UnreachableIntermediateMaster",
            WARNING,
            ServerRole.INTERMEDIATE_SOURCE,
            SHOW,
            null,
            "unreachable from Quorate, but some of its replicas still reach it"),
    ALL_INTERMEDIATE_SOURCE_REPLICAS_FAILING_TO_CONNECT_OR_DEAD(
            "AllIntermediateMasterReplicasFailingToConnectOrDead",
            CRITICAL,
            ServerRole.INTERMEDIATE_SOURCE,
            RECOVER,
            RecoveryKind.INTERMEDIATE_SOURCE,
            "reachable, but each replica is unreachable or cannot connect to it"),
    ALL_INTERMEDIATE_SOURCE_REPLICAS_NOT_REPLICATING(
            "AllIntermediateMasterReplicasNotReplicating",
            WARNING,
            ServerRole.INTERMEDIATE_SOURCE,
            SHOW,
            null,
            "reachable, but each replica is unreachable or does not replicate"),

    BINLOG_SERVER_FAILING_TO_CONNECT_TO_SOURCE(
            "BinlogServerFailingToConnectToMaster",
            WARNING,
            ServerRole.REPLICA,
            SHOW,
            null,
            "a binlog server that cannot connect to its source"),
    FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY(
            "FirstTierReplicaFailingToConnectToMaster",
            WARNING,
            ServerRole.REPLICA,
            SHOW,
            null,
            "replicates directly from the primary, but cannot connect to the primary"),
    INCOMPLETE_REPLICA(
            "IncompleteReplica",
            CRITICAL,
            ServerRole.REPLICA,
            SHOW,
            null,
            "a replica that lacks transactions and will not get them by replicating. The transactions"
                    + " were skipped or purged, or their GTIDs were also used by transactions that the primary"
                    + " lost"),
    REPLICA_AWAITS_SEMI_SYNC(
            "ReplicaWaitsForSemiSync",
            WARNING,
            ServerRole.REPLICA,
            SHOW,
            null,
            "a replica with source-side semi-sync enabled and too few semi-synchronous replicas of its own:"
                    + " its applier waits for acknowledgements"),
    STUCK_REPLICA(
            "StuckReplica",
            WARNING,
            ServerRole.REPLICA,
            DETECT,
            null,
            "a replica that waits for its disk, or has made no progress for `StuckReplicaSeconds` although it has events to"
                    + " fetch or apply"),
    REFUSES_CLIENTS(
            "RefusesClients",
            WARNING,
            ServerRole.ANY,
            DETECT,
            null,
            "reachable, but has recently refused clients because it reached its connection limit"),
    WRITABLE_REPLICA(
            "WriteableReplica",
            WARNING,
            ServerRole.REPLICA,
            SHOW,
            null,
            "a replica with `read_only` off: writes to it become errant transactions"),
    DEAD_GROUP_MEMBER_WITH_REPLICAS(
            "DeadReplicationGroupMemberWithReplicas",
            CRITICAL,
            ServerRole.GROUP_MEMBER,
            RECOVER_IF_CONFIRMED,
            RecoveryKind.GROUP_MEMBER,
            "an unreachable Group Replication member; none of its asynchronous replicas is replicating"),

    /** Defined for orchestrator's clients, but never produced. */
    PRIMARY_WITHOUT_REPLICAS(
            "MasterWithoutReplicas", NONE, ServerRole.PRIMARY, SHOW, null, "Quorate never reports this code");

    private final String apiName;
    private final Severity severity;
    private final ServerRole serverRole;
    private final Handling handling;
    private final @Nullable RecoveryKind recovery;
    private final String meaning;

    DiagnosisCode(
            String apiName,
            Severity severity,
            ServerRole serverRole,
            Handling handling,
            @Nullable RecoveryKind recovery,
            String meaning) {
        this.apiName = apiName;
        this.severity = severity;
        this.serverRole = serverRole;
        this.handling = handling;
        this.recovery = recovery;
        this.meaning = meaning;
    }

    /** Orchestrator's name for the code, such as {@code DeadMaster}. Hooks, alerts and clients match on it. */
    public String apiName() {
        return apiName;
    }

    public Severity severity() {
        return severity;
    }

    public ServerRole serverRole() {
        return serverRole;
    }

    public Handling handling() {
        return handling;
    }

    /** Empty if no recovery exists for this code. */
    public Optional<RecoveryKind> recovery() {
        return Optional.ofNullable(recovery);
    }

    /** A short description of the code, shown to operators. */
    public String meaning() {
        return meaning;
    }

    /** Looks up a code by {@link #apiName()}, ignoring case. */
    public static Optional<DiagnosisCode> ofApiName(String name) {
        for (DiagnosisCode code : values()) {
            if (code.apiName.toLowerCase(Locale.ROOT).equals(name.toLowerCase(Locale.ROOT))) {
                return Optional.of(code);
            }
        }
        return Optional.empty();
    }
}
