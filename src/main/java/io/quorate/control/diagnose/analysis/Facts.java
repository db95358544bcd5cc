package io.quorate.control.diagnose.analysis;

import io.quorate.model.Acknowledgers;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.PrimaryRole;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.WritableBeforeRestart;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Everything that the diagnosis rules know about one server: its probe results, its role, counts of its direct
 * replicas, and each replica's report. The values are computed once.
 *
 * <p>The counts and flags match orchestrator's, so that its clients see the same values. Whether a recovery may start
 * depends on {@link #replicaReports()}.
 */
public final class Facts {

    private final Member member;
    private final Topology topology;
    private final List<Member> replicaMembers;
    private final AnalysisSettings settings;
    private final AnalysisMemory memory;
    private final Instant now;
    private final boolean isHung;
    private final Optional<ReplicationGap> replicationGap;
    private final ReplicaCounts replicaCounts;
    private final boolean isPrimary;

    private final Optional<SourceFailure> failureTiming;
    private final List<ReplicaReport> replicaReports;

    private Facts(Member member, Topology topology, AnalysisSettings settings, AnalysisMemory memory, Instant now) {
        this.member = member;
        this.topology = topology;
        this.replicaMembers = topology.replicasOf(member.key());
        this.settings = settings;
        this.memory = memory;
        this.now = now;
        this.isHung = isHung(member.observation());
        this.replicationGap =
                history().hasDiverged() ? Optional.of(ReplicationGap.diverged()) : ReplicationGaps.of(member, topology);
        this.replicaCounts =
                ReplicaCounts.of(member.key(), replicaMembers, this::isReplicaReachable, settings.reasonableLag(), now);
        this.isPrimary = hasNoSource() && (groupName().isEmpty() || isGroupPrimary());

        this.failureTiming = failingSince()
                .map(since -> new SourceFailure(
                        member.observation(), since, replicaMembers, stallPolicy(topology), settings, memory));
        this.replicaReports = isHealthy() ? List.of() : collectReplicaReports();
    }

    public static Facts of(
            Member member, Topology topology, AnalysisSettings settings, AnalysisMemory memory, Instant now) {
        return new Facts(member, topology, settings, memory, now);
    }

    private Optional<StallPolicy> stallPolicy(Topology topology) {
        boolean takesWrites = serverRole() == ServerRole.PRIMARY || serverRole() == ServerRole.CO_PRIMARY;
        return takesWrites && StallPolicy.hasTimedOut(member.observation())
                ? Optional.of(StallPolicy.of(topology, key(), settings, this::isReplicaReachable))
                : Optional.empty();
    }

    /** The timing of the server's current failure; empty while the server is reachable. */
    Optional<SourceFailure> failureTiming() {
        return failureTiming;
    }

    private boolean isHealthy() {
        return isReachable() && replicaCounts.replicating() == replicaCounts.count();
    }

    private List<ReplicaReport> collectReplicaReports() {
        return replicaMembers.stream()
                .filter(this::isDirectReplica)
                .map(replica -> ReplicaReport.of(replica, isReplicaReachable(replica), failureTiming, settings, memory))
                .toList();
    }

    private boolean isDirectReplica(Member replica) {
        return channelOf(replica).filter(c -> c.source().equals(member.key())).isPresent();
    }

    private static Optional<ReplicationChannel> channelOf(Member member) {
        return member.channel();
    }

    // ---- probes

    /**
     * Whether the running probe is overdue, and the last successful probe is older than one poll interval plus the time
     * allowed for a probe.
     */
    private boolean isHung(Observation observation) {
        return isProbeOverdue(observation)
                && observation
                        .lastSeen()
                        .map(at -> at.plus(settings.pollPeriod())
                                .plus(settings.maxProbeDuration())
                                .isBefore(now))
                        .orElse(false);
    }

    private boolean isProbeOverdue(Observation observation) {
        return observation.isProbeRunning()
                && observation
                        .lastAttempted()
                        .orElseThrow()
                        .plus(settings.maxProbeDuration())
                        .isBefore(now);
    }

    /**
     * A replica is reachable if its latest probe succeeded. While its source is failing, an overdue probe also makes
     * the replica unreachable, because a recovery cannot wait for that probe.
     */
    private boolean isReplicaReachable(Member replica) {
        return replica.isLastCheckValid() && (isReachable() || !isProbeOverdue(replica.observation()));
    }

    /** Whether the latest probe or ping succeeded, and no probe is hung. */
    public boolean isReachable() {
        return member.isLastCheckValid() && !isHung;
    }

    /** Whether the latest probe read at least the server's variables; true after a successful probe. */
    public boolean isPartialSuccess() {
        return member.observation().partialSuccess();
    }

    /** Whether any probe has ever succeeded, in this process or an earlier one. */
    public boolean wasEverSeen() {
        return member.instance().isPresent();
    }

    /** Whether a probe has succeeded since this process started. */
    public boolean wasSeenByThisProcess() {
        return member.observation()
                .lastSeen()
                .filter(at -> !at.isBefore(memory.startedAt()))
                .isPresent();
    }

    /** The start of the first of the consecutive failed attempts; empty while the server is reachable. */
    public Optional<Instant> failingSince() {
        return isHung
                ? member.observation().lastAttempted()
                : member.observation().failingSince();
    }

    /** How long the server has been unreachable; zero while the server is reachable. */
    public Duration failureDuration() {
        return failingSince().map(since -> Duration.between(since, now)).orElse(Duration.ZERO);
    }

    /** The number of consecutive failed attempts. */
    public int failedAttempts() {
        return member.observation().failedAttempts();
    }

    public Optional<ProbeFailure> failure() {
        return member.observation().failure();
    }

    // ---- role

    private boolean hasNoSource() {
        return channelOf(member).map(c -> c.source().isDetached()).orElse(true);
    }

    private String groupName() {
        return member.instance()
                .flatMap(Instance::group)
                .map(GroupMembership::groupName)
                .orElse("");
    }

    private boolean isGroupPrimary() {
        return member.instance()
                .flatMap(Instance::group)
                .map(GroupMembership::isPrimary)
                .orElse(false);
    }

    /** Whether the server has no source, or only a detached one, and is not a Group Replication secondary. */
    public boolean isPrimary() {
        return isPrimary;
    }

    public boolean isGroupMember() {
        return !groupName().isEmpty()
                && !member.instance()
                        .flatMap(Instance::group)
                        .map(g -> g.state().equals("OFFLINE"))
                        .orElse(true);
    }

    /** Whether the server and one of its replicas replicate from each other. */
    public boolean isCoPrimary() {
        return member.isCoPrimary() || replicaCounts.hasCoPrimary();
    }

    /**
     * The server's role in the topology. A co-primary always has the role {@code CO_PRIMARY}, although it can get the
     * diagnosis codes of an intermediate source, as it does in orchestrator.
     */
    public ServerRole serverRole() {
        if (isCoPrimary()) {
            return ServerRole.CO_PRIMARY;
        }
        if (isGroupMember()) {
            return ServerRole.GROUP_MEMBER;
        }
        return isPrimary ? ServerRole.PRIMARY : ServerRole.INTERMEDIATE_SOURCE;
    }

    public boolean isBinlogServer() {
        return member.instance().map(Instance::isBinlogServer).orElse(false);
    }

    /** Whether the server reports an error in connecting to its own source. */
    public boolean isFailingToConnect() {
        return channelOf(member).map(IoState::isFailingToConnect).orElse(false);
    }

    public boolean isReadOnly() {
        return member.instance().map(Instance::isReadOnly).orElse(false);
    }

    /**
     * Whether the server replicates from a source and also accepts client writes. False for co-primaries and Group
     * Replication members, for which that is normal.
     */
    public boolean isWritableReplica() {
        return isReachable()
                && !hasNoSource()
                && !isReadOnly()
                && !isCoPrimary()
                && !isGroupMember()
                && !isBinlogServer();
    }

    /** Transactions that the server lacks and will not get by replicating. */
    Optional<ReplicationGap> replicationGap() {
        return isReachable() && !isPrimary ? replicationGap : Optional.empty();
    }

    public WriteFacts writes() {
        return new WriteFacts(this);
    }

    public HistoryFacts history() {
        return new HistoryFacts(this);
    }

    public ThreadFacts threads() {
        return new ThreadFacts(this);
    }

    public int depth() {
        return member.depth();
    }

    public SemiSync semiSync() {
        return member.instance().map(Instance::semiSync).orElse(SemiSync.NONE);
    }

    /** Whether the declared guarantee keeps this primary from acknowledging a commit once its replicas are stopped. */
    boolean isLossless() {
        return settings.confirmation().durability().isLossless()
                && Acknowledgers.of(member).filter(Acknowledgers::isGuaranteed).isPresent()
                && StallPolicy.needsAcknowledgementFrom(
                        settings.confirmation().durability(), topology, key(), Member::isLastCheckValid);
    }

    /** Whether the policy treats it as a failure if this primary is read-only. */
    boolean isMeantToBeWritable() {
        return settings().recoversReadOnlyPrimary()
                || (settings().confirmation().durability().reopensPrimary() && wasWritableBeforeRestart());
    }

    /** Without a running replica, nothing else tells a primary from a spare or detached server. */
    boolean wasWritableBeforeRestart() {
        return member.record().has(WritableBeforeRestart.class);
    }

    /** Describes each setting (semi-sync, event scheduler) that this primary lost when it restarted. */
    List<String> missingPrimarySettings() {
        return PrimaryRole.pendingRestore(member)
                .flatMap(role -> member.instance().map(role::describeMissingSettings))
                .orElse(List.of());
    }

    /** {@code gtid_mode}; empty on MariaDB. */
    public String gtidMode() {
        return member.instance().map(i -> i.gtid().mode()).orElse("");
    }

    public boolean usesPseudoGtid() {
        return member.instance().map(Instance::usesPseudoGtid).orElse(false);
    }

    /** Whether the replicas can be regrouped: by Oracle GTID, MariaDB GTID, binlog servers or Pseudo-GTID. */
    public boolean canRegroupReplicas() {
        return replicaCounts.allOracleGtid()
                || replicaCounts.allMariaDbGtid()
                || replicaCounts.allBinlogServers()
                || usesPseudoGtid();
    }

    public BinlogCoordinates binlogCoordinates() {
        return member.instance().map(i -> i.binaryLog().coordinates()).orElse(BinlogCoordinates.NONE);
    }

    // ---- source and replicas

    public Member member() {
        return member;
    }

    public InstanceKey key() {
        return member.key();
    }

    /** The source that the server's channel names, even if detached; empty if there is no channel. */
    public Optional<InstanceKey> source() {
        return channelOf(member).map(ReplicationChannel::source);
    }

    public ReplicaCounts replicaCounts() {
        return replicaCounts;
    }

    /** The keys of the direct replicas. */
    public List<InstanceKey> replicaKeys() {
        return replicaMembers.stream()
                .filter(this::isDirectReplica)
                .map(Member::key)
                .toList();
    }

    /** One report per direct replica; empty if the server is reachable and all its replicas replicate. */
    public List<ReplicaReport> replicaReports() {
        return replicaReports;
    }

    /** The number of direct replicas that report the given evidence. */
    public int countReplicasWith(ReplicaEvidence replicaEvidence) {
        int matchingReplicas = 0;
        for (ReplicaReport replicaReport : replicaReports) {
            matchingReplicas += replicaReport.replicaEvidence() == replicaEvidence ? 1 : 0;
        }
        return matchingReplicas;
    }

    /**
     * The number of reachable direct replicas that could notice a failure. Use only while the server is failing: the
     * count comes from the replica reports, which are not collected for a healthy server.
     */
    public int reachableReplicaCount() {
        return replicaReports.size()
                - countReplicasWith(ReplicaEvidence.UNREACHABLE)
                - countReplicasWith(ReplicaEvidence.STALLED);
    }

    /** The number of replicas that confirm the server's failure. */
    public int confirmingReplicaCount() {
        return countReplicasWith(ReplicaEvidence.LOST_CONNECTION) + countReplicasWith(ReplicaEvidence.CANNOT_CONNECT);
    }

    AnalysisSettings settings() {
        return settings;
    }

    AnalysisMemory memory() {
        return memory;
    }

    Instant now() {
        return now;
    }
}
