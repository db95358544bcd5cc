package io.quorate.model.findings;

import static io.quorate.model.findings.FindingCode.Remedy.OUTSIDE;
import static io.quorate.model.findings.FindingCode.Remedy.QUORATE;
import static io.quorate.model.findings.FindingSeverity.CRITICAL;
import static io.quorate.model.findings.FindingSeverity.INFO;
import static io.quorate.model.findings.FindingSeverity.WARNING;

import java.util.Locale;

/**
 * The kinds of findings. Monitoring systems match on the lower-case names, so they must not change.
 * {@code docs/reference/findings.md} lists them.
 */
public enum FindingCode {
    PRIMARY_UNREACHABLE(CRITICAL, OUTSIDE, "The primary does not answer probes, but its failure is not confirmed."),
    FAILOVER_BLOCKED(CRITICAL, QUORATE, "The primary is down, and no automatic failover can start."),
    FAILOVER_RUNNING(CRITICAL, QUORATE, "The primary is down, and a failover is starting or running."),
    PRIMARY_READ_ONLY(CRITICAL, QUORATE, "The primary is read-only, so the cluster accepts no writes."),
    PRIMARY_CANNOT_WRITE(
            CRITICAL, OUTSIDE, "The primary is not read-only, but does not commit, or turns its clients away."),
    PRIMARY_NOT_LOGGING(CRITICAL, OUTSIDE, "The primary takes writes without a binary log, so they reach no replica."),
    PRIMARY_IDENTITY_CHANGED(CRITICAL, QUORATE, "The primary lacks transactions that its replicas received from it."),
    PRIMARY_ROLE_NOT_RESTORED(
            CRITICAL, QUORATE, "The primary lost its semi-sync settings or event scheduler in a restart."),
    MULTIPLE_PRIMARIES(CRITICAL, OUTSIDE, "Several primaries of one cluster are writable."),
    TOO_MANY_CONNECTIONS(
            CRITICAL,
            OUTSIDE,
            "A server is out of connections, threads or file descriptors. A warning if Quorate can still connect, unless a primary has refused clients for 5 seconds."),
    SEMI_SYNC_MISMATCH(
            CRITICAL, QUORATE, "The number of semi-sync replicas is wrong. Critical only while commits are blocked."),
    DURABILITY_DEGRADED(
            CRITICAL,
            QUORATE,
            "Commits lack the acknowledgements that the cluster's policy asks for, or wait for them."),
    SOURCE_UNREACHABLE(
            CRITICAL, QUORATE, "An intermediate source or co-primary is unreachable. A warning if unconfirmed."),
    REPLICAS_NOT_REPLICATING(
            CRITICAL, QUORATE, "No replica of a source replicates. Can be a warning below the primary."),
    REPLICA_INCOMPLETE(CRITICAL, OUTSIDE, "A replica lacks transactions that it will not get by replicating."),
    COMMITS_LOST(CRITICAL, OUTSIDE, "A failover has lost commits, or may have, and its recovery is not acknowledged."),
    FENCED_SERVER_WRITABLE(CRITICAL, QUORATE, "A former primary that must be read-only accepts writes."),
    PROXY_MISROUTED(CRITICAL, OUTSIDE, "Writes through a proxy have not reached exactly the primary for 10 seconds."),
    PROXY_HELD(CRITICAL, OUTSIDE, "A proxy has held new connections for a takeover for 15 seconds."),
    PROXY_FAILING(
            WARNING,
            OUTSIDE,
            "A proxy cannot be controlled, or the path through it cannot be checked. Info if it has no `writerAddress`."),
    PROXY_LACKS_SERVER(
            WARNING,
            OUTSIDE,
            "A proxy cannot send writes to a server, so a failover to that server would not end the outage."),
    REPLICATION_PASSWORD_STALE(
            WARNING,
            OUTSIDE,
            "A stored or configured replication password no longer works, so a replica could not reconnect."),
    MONITORING_PASSWORD_STALE(
            WARNING,
            OUTSIDE,
            "A server no longer accepts Quorate's password. Only open connections work, so a failover would fail."),
    FENCE_UNCONFIRMED(WARNING, OUTSIDE, "A former primary has not been seen read-only since the failover."),
    DURABILITY_AT_RISK(
            WARNING, OUTSIDE, "A setting or an unknown semi-sync client could lose a commit of a lossless cluster."),
    WRITES_IMPAIRED(
            WARNING,
            OUTSIDE,
            "Writers have waited 10 seconds for a row lock, or inserts keep failing and no write probe can tell why."),
    WRITE_PROBE_UNAVAILABLE(
            WARNING, OUTSIDE, "The write probe cannot run, so a primary with a full disk is not replaced."),
    SERVER_REPLACED(WARNING, OUTSIDE, "Another server answers at the address of a former primary or lost replica."),
    SERVER_LEFT_BEHIND(WARNING, QUORATE, "A former primary or lost replica has not rejoined its cluster."),
    ERRANT_TRANSACTIONS(WARNING, OUTSIDE, "A server has transactions that its source or the current primary lacks."),
    PASSWORD_ROTATION_UNFINISHED(INFO, OUTSIDE, "The primary accepts two passwords for one of Quorate's accounts."),
    UNACKNOWLEDGED_TRANSACTIONS(INFO, OUTSIDE, "No client saw the errant transactions of a former primary succeed."),
    TRANSACTIONS_DISCARDED(
            WARNING,
            OUTSIDE,
            "A rewind, rebuild or reset has discarded transactions, which CDC readers and archives may still hold. The"
                    + " finding ends ten minutes after their GTIDs have been retired."),
    DATA_ERROR(
            WARNING,
            OUTSIDE,
            "An earlier replication error, such as 1032 or 1062, shows that a server's data may differ."),
    COPY_FAILED(
            WARNING, OUTSIDE, "An `add-replica`, `rebuild` or rewind failed, and the server's data may be incomplete."),
    SERVER_UNREACHABLE(
            WARNING,
            OUTSIDE,
            "A replica does not answer probes. It may be known only from its source's list of replicas."),
    REPLICATION_STOPPED(
            WARNING, QUORATE, "A replication thread is not running. Info while the server is in maintenance."),
    REPAIR_FAILED(WARNING, OUTSIDE, "`RepairReplication` cannot repair a replica, and makes no further attempt."),
    REPLICATION_LAG(WARNING, OUTSIDE, "A replica lags by more than `ReasonableReplicationLagSeconds`."),
    REPLICA_STUCK(WARNING, OUTSIDE, "A replica has events to fetch or apply, but makes no progress."),
    REPLICA_WRITABLE(WARNING, QUORATE, "A replica accepts writes."),
    GROUP_MEMBER_NOT_ONLINE(WARNING, OUTSIDE, "A Group Replication member is not `ONLINE`."),
    STALE_DATA(WARNING, OUTSIDE, "Servers have not been probed for five times `InstancePollSeconds`, or never."),
    ALIAS_CONFLICT(WARNING, OUTSIDE, "Another cluster already has this cluster's alias."),
    MISSING_PRIVILEGES(
            WARNING, OUTSIDE, "The topology account lacks privileges. Info if probes and failovers still work."),
    RECOVERY_FAILED(WARNING, QUORATE, "A recovery failed, and is still in its block period."),
    RECOVERY_UNACKNOWLEDGED(
            WARNING,
            QUORATE,
            "A failover blocks the next one. Info if automatic failover is off, or if the block has ended early."),
    JOB_STOPPED(WARNING, OUTSIDE, "A job has stopped, and waits for an operator to resume or cancel it."),
    JOB_BLOCKED(WARNING, OUTSIDE, "A scheduled job will stop at its start time, unless something changes before."),
    JOB_EXPIRED(WARNING, OUTSIDE, "A scheduled job missed its start time within the last hour."),
    FAILOVER_NOT_READY(WARNING, OUTSIDE, "Automatic failover is on, but would not work if the primary failed now."),
    TAKEOVER_NOT_READY(
            WARNING,
            OUTSIDE,
            "A takeover would be refused, because no replication account is known. Info if automatic failover is off."),
    FAILOVER_OFF(INFO, QUORATE, "A filter, a policy or a downtime turns automatic failover off for the cluster."),
    FAILOVER_UNAVAILABLE(
            INFO, OUTSIDE, "The cluster cannot fail over, because the service has the finding `no_quorum`."),
    RECOVERY_RUNNING(
            INFO, QUORATE, "A takeover or another recovery is running. A warning if a takeover exceeds two minutes."),
    REPAIR_WAITING(
            INFO, OUTSIDE, "`RepairReplication` waits, for example for a backup to end or for the primary to return."),
    BINLOG_READERS(
            INFO, OUTSIDE, "Clients other than replicas read a server's binary log, as CDC readers and archivers do."),
    COPY_RUNNING(INFO, QUORATE, "An `add-replica`, `rebuild` or rewind is under way. The message shows its progress."),
    REWIND_NOT_READY(
            INFO,
            OUTSIDE,
            "The policy is `onReturn=rewind`, but a table, version, setting or privilege would need a copy instead."),
    STRUCTURE_WARNING(INFO, OUTSIDE, "The topology has a structure warning, such as mixed binary log formats."),

    NO_QUORUM(CRITICAL, OUTSIDE, "The node has no leader or no healthy majority, so no failover is possible."),
    LARGE_OUTAGE(
            CRITICAL,
            OUTSIDE,
            "Sums up five or more clusters that lost their primary together. A warning once all primaries are replaced, until the failovers are acknowledged."),
    PUBLISHING_FAILED(CRITICAL, OUTSIDE, "The primaries' addresses cannot be written to an external store."),
    NODE_UNHEALTHY(WARNING, OUTSIDE, "A node fails a health check. Critical if that prevents failovers."),
    NODE_UNREACHABLE(WARNING, OUTSIDE, "The leader has not heard from a node."),
    RELOAD_FAILED(WARNING, OUTSIDE, "A node has rejected its configuration file, and would not start with it."),
    SETTINGS_DIFFER(
            WARNING, OUTSIDE, "The nodes differ in a safety setting, so a change of leader changes what Quorate does."),
    NO_AUTHENTICATION(
            WARNING,
            OUTSIDE,
            "A node listens on a network address, and asks for no login or trusts a proxy's header from any host."),
    BACKEND_NOT_SHARED(
            CRITICAL,
            OUTSIDE,
            "The backend's tables exist only on one SQL node of an NDB cluster, so several nodes can lead."),
    CERTIFICATE_EXPIRING(
            WARNING,
            OUTSIDE,
            "A certificate that a node uses expires soon. Critical shortly before and after the expiry."),
    TOKEN_EXPIRING(WARNING, OUTSIDE, "An API token that is in use expires soon, or has expired."),
    ALERT_DELIVERY_FAILED(
            WARNING, OUTSIDE, "This node cannot send alerts to a receiver. Usually only the leader sends."),
    SETTING_UNMATCHED(
            WARNING,
            OUTSIDE,
            "A configured entry matches no cluster. Critical for a proxy, and info for a role or a recovery filter."),
    NODE_STARTING(WARNING, QUORATE, "The node has not probed every known server yet, so findings may be missing."),
    RECOVERIES_DISABLED(WARNING, QUORATE, "An operator has disabled automatic recoveries for all clusters."),
    OBSERVE_ONLY(INFO, OUTSIDE, "`ObserveOnly` is set, so the node starts no recovery."),
    NO_SERVERS(INFO, QUORATE, "The node monitors no servers.");

    /** What ends a finding. */
    public enum Remedy {
        /** The recommended command, or the end of Quorate's own work. A test must show that. */
        QUORATE,
        /** Work on a server, the network or a configuration file, or a decision about data. */
        OUTSIDE
    }

    private final FindingSeverity severity;
    private final Remedy remedy;
    private final String meaning;

    FindingCode(FindingSeverity severity, Remedy remedy, String meaning) {
        this.remedy = remedy;
        this.severity = severity;
        this.meaning = meaning;
    }

    public String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The usual severity. {@link #meaning} names the exceptions. */
    public FindingSeverity severity() {
        return severity;
    }

    public Remedy remedy() {
        return remedy;
    }

    public String meaning() {
        return meaning;
    }

    /** Whether every finding with this code means that applications cannot write, or probably cannot. */
    public boolean stopsWrites() {
        return switch (this) {
            case PRIMARY_UNREACHABLE,
                    FAILOVER_BLOCKED,
                    FAILOVER_RUNNING,
                    PRIMARY_READ_ONLY,
                    PRIMARY_CANNOT_WRITE,
                    PROXY_MISROUTED,
                    PROXY_HELD -> true;
            default -> false;
        };
    }

    /** Whether this is a warning that a server lacks the primary's data, which often causes the cluster's other warnings. */
    public boolean isAboutData() {
        return switch (this) {
            case SERVER_LEFT_BEHIND,
                    SERVER_REPLACED,
                    ERRANT_TRANSACTIONS,
                    DATA_ERROR,
                    COPY_FAILED,
                    REPLICATION_STOPPED,
                    REPLICA_WRITABLE -> true;
            default -> false;
        };
    }

    public boolean isAboutService() {
        return compareTo(NO_QUORUM) >= 0;
    }

    /**
     * The first part of a finding's ID. Codes that are stages of one incident share it, so that the incident raises one
     * alert.
     */
    public String incidentName() {
        return switch (this) {
            case PRIMARY_UNREACHABLE, FAILOVER_BLOCKED, FAILOVER_RUNNING -> "primary_down";
            case FENCED_SERVER_WRITABLE, FENCE_UNCONFIRMED, SERVER_REPLACED, SERVER_LEFT_BEHIND -> "left_behind";
            default -> apiName();
        };
    }
}
