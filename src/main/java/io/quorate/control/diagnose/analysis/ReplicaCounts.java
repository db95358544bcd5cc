package io.quorate.control.diagnose.analysis;

import io.quorate.model.BinaryLog;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Counts the direct replicas of one server as orchestrator does. Downtimed replicas are included; members of the
 * server's replication group are not. A count that includes unreachable replicas uses their last known state.
 */
public final class ReplicaCounts {

    private int count;
    private int reachable;
    private int replicating;
    private int failingToConnect;
    private int lagging;
    private int delayed;
    private int downtimed;
    private int withSemiSync;
    private int withBinlog;
    private int withStatementFormat;
    private int withMixedFormat;
    private int withRowFormat;
    private int oracleGtid;
    private int mariaDbGtid;
    private int binlogServers;
    private boolean hasCoPrimary;
    private final Set<Integer> releaseSeries = new HashSet<>(4);
    private String minGtidMode = "";
    private String maxGtidMode = "";
    private String sampleErrantGtidSet = "";

    private ReplicaCounts() {}

    /**
     * Counts the replicas whose channel names the source.
     *
     * @param isReachable tests whether a replica is reachable
     */
    static ReplicaCounts of(
            InstanceKey source,
            List<Member> replicas,
            Predicate<Member> isReachable,
            Duration reasonableLag,
            Instant now) {
        ReplicaCounts counts = new ReplicaCounts();
        for (Member member : replicas) {
            if (member.instance().isPresent()) {
                Instance instance = member.instance().get();
                instance.channel()
                        .filter(channel -> channel.source().equals(source))
                        .ifPresent(channel -> counts.add(member, instance, channel, isReachable, reasonableLag, now));
            }
        }
        return counts;
    }

    private void add(
            Member member,
            Instance instance,
            ReplicationChannel channel,
            Predicate<Member> isReachable,
            Duration reasonableLag,
            Instant now) {
        if (isReachable.test(member)) {
            addReachable(instance, channel);
        }
        lagging += oneIf(instance.lag().isKnownToExceed(reasonableLag));
        delayed += oneIf(!channel.configuredDelay().isZero());
        withSemiSync += oneIf(instance.semiSync().replicaEnabled());
        hasCoPrimary |= member.isCoPrimary();
        addGtidMode(instance.gtid().mode());
        if (instance.binaryLog().canBeIntermediateSource()) {
            addBinlogSettings(instance.binaryLog(), instance.version());
        }
        if (member.isDowntimedAt(now)) {
            downtimed++;
        } else if (instance.gtid().hasErrant()) {
            String errantGtidSet =
                    instance.gtid().errant().map(set -> set.toLine()).orElse("");
            sampleErrantGtidSet =
                    errantGtidSet.compareTo(sampleErrantGtidSet) > 0 ? errantGtidSet : sampleErrantGtidSet;
        }
        count++;
    }

    private void addReachable(Instance instance, ReplicationChannel channel) {
        reachable++;
        replicating += oneIf(
                channel.isReplicating() && instance.impairments().replicaStall().orElse(null) != ReplicaStall.RECEIVER);
        failingToConnect += oneIf(IoState.isFailingToConnect(channel));
        oracleGtid += oneIf(channel.gtidMode() == ReplicationChannel.Positioning.ORACLE_GTID);
        mariaDbGtid += oneIf(channel.gtidMode() == ReplicationChannel.Positioning.MARIADB_GTID);
        binlogServers += oneIf(instance.isBinlogServer());
    }

    private void addGtidMode(String mode) {
        minGtidMode = count == 0 || mode.compareTo(minGtidMode) < 0 ? mode : minGtidMode;
        maxGtidMode = mode.compareTo(maxGtidMode) > 0 ? mode : maxGtidMode;
    }

    private void addBinlogSettings(BinaryLog log, ServerVersion version) {
        withBinlog++;
        withStatementFormat += oneIf(log.format().equals("STATEMENT"));
        withMixedFormat += oneIf(log.format().equals("MIXED"));
        withRowFormat += oneIf(log.format().equals("ROW"));
        releaseSeries.add(version.major() * 1000 + version.minor());
    }

    private static int oneIf(boolean condition) {
        return condition ? 1 : 0;
    }

    public int count() {
        return count;
    }

    /** Reachable replicas. */
    public int reachable() {
        return reachable;
    }

    /** Reachable replicas with both threads running, unless the I/O thread cannot write. */
    public int replicating() {
        return replicating;
    }

    /** Reachable replicas with a running SQL thread and a connection error. */
    public int failingToConnect() {
        return failingToConnect;
    }

    /** Replicas with a known lag above {@code ReasonableReplicationLagSeconds}. */
    public int lagging() {
        return lagging;
    }

    /** Replicas with a configured delay. */
    public int delayed() {
        return delayed;
    }

    public int downtimed() {
        return downtimed;
    }

    /** Replicas with semi-sync enabled. */
    public int withSemiSync() {
        return withSemiSync;
    }

    /** Replicas that log replicated transactions, and so can have replicas of their own. */
    public int withBinlog() {
        return withBinlog;
    }

    /** Replicas that log replicated transactions with {@code binlog_format=STATEMENT}. */
    public int withStatementFormat() {
        return withStatementFormat;
    }

    /** Replicas that log replicated transactions with {@code binlog_format=MIXED}. */
    public int withMixedFormat() {
        return withMixedFormat;
    }

    /** Replicas that log replicated transactions with {@code binlog_format=ROW}. */
    public int withRowFormat() {
        return withRowFormat;
    }

    /** The number of release series, such as 8.0, among the replicas that log replicated transactions. */
    public int releaseSeriesCount() {
        return releaseSeries.size();
    }

    /** Whether all reachable replicas use Oracle GTID; false if there are none. */
    public boolean allOracleGtid() {
        return reachable > 0 && oracleGtid == reachable;
    }

    /** Whether all reachable replicas use MariaDB GTID; false if there are none. */
    public boolean allMariaDbGtid() {
        return reachable > 0 && mariaDbGtid == reachable;
    }

    /** Whether all reachable replicas are binlog servers; false if there are none. */
    public boolean allBinlogServers() {
        return reachable > 0 && binlogServers == reachable;
    }

    /** Whether one of the replicas is also the server's source. */
    public boolean hasCoPrimary() {
        return hasCoPrimary;
    }

    /** The alphabetically first {@code gtid_mode}; empty without replicas. */
    public String minGtidMode() {
        return minGtidMode;
    }

    /** The alphabetically last {@code gtid_mode}; empty without replicas. */
    public String maxGtidMode() {
        return maxGtidMode;
    }

    /** The alphabetically last errant GTID set among replicas that are not downtimed; empty if there is none. */
    public String sampleErrantGtidSet() {
        return sampleErrantGtidSet;
    }

    /** Whether all replicas are downtimed; false if there are none. */
    public boolean areAllDowntimed() {
        return count > 0 && downtimed == count;
    }
}
