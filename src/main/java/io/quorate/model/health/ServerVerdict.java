package io.quorate.model.health;

import io.quorate.model.ApplierSettings;
import io.quorate.model.Blockage;
import io.quorate.model.ClusterScope;
import io.quorate.model.DataErrors;
import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecordEntry.UnreachedByProxy;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.UncomparedGtids;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Answers, with reasons, what one server may be used for. It detects each {@link Condition}, and looks up the answer in
 * that table. A caller adds only the rules that compare several servers, and the exceptions that a policy allows.
 *
 * <p>Immutable. A condition that depends on a setting or on stored state is detected only after the matching
 * {@code with} method has supplied that input.
 */
public final class ServerVerdict {

    /** @param text a clause about the server, with the observed values */
    public record Reason(Condition condition, Answer answer, String text) {

        /** The clause with the server's name as its subject. */
        public String about(InstanceKey server) {
            return text.startsWith("it ") ? server + text.substring("it".length()) : server + ": " + text;
        }
    }

    /** What a failover has read from a replica since its last probe, or has derived from all replicas. */
    public record Measured(
            ReplicationChannel channel,
            Optional<GtidSet> errant,
            Optional<Blockage> blockage,
            Optional<ReplicationGap> gap) {}

    /** The verdicts without further inputs, which planners ask for many times about one topology. */
    private record PlainVerdicts(Map<InstanceKey, ServerVerdict> byServer) {
        static PlainVerdicts of(Topology topology) {
            Map<InstanceKey, ServerVerdict> verdicts = new HashMap<>();
            topology.members().forEach(member -> verdicts.put(member.key(), atLastProbe(member, topology)));
            return new PlainVerdicts(verdicts);
        }
    }

    private static final Map<Use, List<Condition>> RELEVANT_CONDITIONS = new EnumMap<>(Use.class);

    static {
        for (Use use : Use.values()) {
            RELEVANT_CONDITIONS.put(
                    use,
                    Stream.of(Condition.values())
                            .filter(condition -> condition.answer(use) != Answer.YES)
                            .toList());
        }
    }

    private final Member server;
    private final Topology topology;
    private final Instant now;
    private final Map<Use, List<Reason>> cachedReasons = new ConcurrentHashMap<>();
    private Member primary;
    private Predicate<InstanceKey> isIgnoredHost = key -> false;
    private Optional<Duration> maxLag = Optional.empty();
    private Optional<ServerStatus> status = Optional.empty();
    private Optional<Measured> measured = Optional.empty();

    private ServerVerdict(Member server, Topology topology, Instant now, Member primary) {
        this.server = server;
        this.topology = topology;
        this.now = now;
        this.primary = primary;
    }

    /** Judges the server as a replica of the root above it. The topology may hold several clusters. */
    public static ServerVerdict of(Member server, Topology topology, Instant now) {
        Member root = server;
        for (int depth = server.depth(); depth > 0; depth--) {
            root = topology.sourceOf(root.key()).orElse(root);
        }
        return new ServerVerdict(server, topology, now, root);
    }

    /** For a planner without a clock: the time of the server's last probe stands in for the current time. */
    @SuppressWarnings("ReferenceEquality") // A caller may pass another observation of a member.
    public static ServerVerdict of(Member server, Topology topology) {
        ServerVerdict shared = topology.derive(PlainVerdicts.class, PlainVerdicts::of)
                .byServer()
                .get(server.key());
        return shared != null && shared.server == server ? shared : atLastProbe(server, topology);
    }

    private static ServerVerdict atLastProbe(Member server, Topology topology) {
        return of(server, topology, server.observation().lastChecked().orElse(Instant.MAX));
    }

    /** Compares the server's data with this server's, such as a co-primary or a failed intermediate source. */
    public ServerVerdict withPrimary(Member newPrimary) {
        ServerVerdict copy = copy();
        copy.primary = newPrimary;
        return copy;
    }

    /** Enables {@link Condition#IGNORED_HOST}. */
    public ServerVerdict withIgnoredHosts(Predicate<InstanceKey> filter) {
        ServerVerdict copy = copy();
        copy.isIgnoredHost = filter;
        return copy;
    }

    /** Enables {@link Condition#LAGGING}. A configured delay counts as lag. */
    public ServerVerdict withMaxLag(Duration limit) {
        ServerVerdict copy = copy();
        copy.maxLag = Optional.of(limit);
        return copy;
    }

    /** Enables {@link Condition#FENCED}. */
    public ServerVerdict withStatus(Optional<ServerStatus> storedStatus) {
        ServerVerdict copy = copy();
        copy.status = storedStatus;
        return copy;
    }

    /** Replaces these facts of the last probe. */
    public ServerVerdict withMeasured(Measured facts) {
        ServerVerdict copy = copy();
        copy.measured = Optional.of(facts);
        return copy;
    }

    private ServerVerdict copy() {
        ServerVerdict copy = new ServerVerdict(server, topology, now, primary);
        copy.isIgnoredHost = isIgnoredHost;
        copy.maxLag = maxLag;
        copy.status = status;
        copy.measured = measured;
        return copy;
    }

    /** The server's conditions that matter for this use, in the order of {@link Condition}. */
    public List<Reason> reasons(Use use) {
        // A failover asks about each donor once for every candidate.
        return cachedReasons.computeIfAbsent(use, this::findReasons);
    }

    private List<Reason> findReasons(Use use) {
        List<Reason> reasons = new ArrayList<>();
        for (Condition condition : RELEVANT_CONDITIONS.getOrDefault(use, List.of())) {
            Optional<String> text = detect(condition);
            if (text.isPresent()) {
                reasons.add(new Reason(condition, condition.answer(use), text.get()));
            }
        }
        return List.copyOf(reasons);
    }

    /** The reasons that rule this use out, even if an operator names the server. */
    public List<Reason> obstacles(Use use) {
        List<Reason> reasons = reasons(use);
        return reasons.isEmpty()
                ? reasons
                : reasons.stream().filter(r -> r.answer() == Answer.NO).toList();
    }

    /** The most severe answer of the {@link #reasons}. */
    public Answer answer(Use use) {
        return reasons(use).stream().map(Reason::answer).max(Answer::compareTo).orElse(Answer.YES);
    }

    /** Whether Quorate may choose the server for this use, if only as a last resort. */
    public boolean allows(Use use) {
        return answer(use).compareTo(Answer.LAST_RESORT) <= 0;
    }

    public boolean has(Condition condition) {
        return detect(condition).isPresent();
    }

    private Optional<String> detect(Condition condition) {
        return switch (condition) {
            case FENCED, COPY_PENDING, RESTART_PENDING, RECORD_ONLY -> when(isStored(condition), condition);
            case FREE_GTIDS -> when(server.annotations().mayReissueGtids(), condition);
            case DATA_ERROR -> DataErrors.describe(server, "it");
            case UNREACHED_BY_PROXY ->
                server.record()
                        .get(UnreachedByProxy.class)
                        .map(entry -> condition.meaning() + " (" + String.join(",", entry.proxies()) + ")");
            case NEVER_PROBED -> when(server.instance().isEmpty(), condition);
            case MUST_NOT -> when(server.promotionRule() == PromotionRule.MUST_NOT, condition);
            case IGNORED_HOST -> when(isIgnoredHost.test(server.key()), condition);
            case MAINTENANCE -> when(server.annotations().isInMaintenanceAt(now), condition);
            case DOWNTIMED ->
                server.annotations().ownDowntimeAt(now).map(downtime -> "it is downtimed: " + downtime.reason());
            default ->
                server.instance().isEmpty()
                        ? Optional.empty()
                        : detectInProbe(condition, server.instance().get());
        };
    }

    private boolean isStored(Condition condition) {
        return condition.entries().stream().anyMatch(server.record()::has)
                || status.filter(stored -> Condition.of(stored.state()) == condition)
                        .isPresent();
    }

    private Optional<String> detectInProbe(Condition condition, Instance instance) {
        Optional<ReplicationChannel> channel =
                measured.isPresent() ? Optional.of(measured.get().channel()) : instance.channel();
        Duration delay = channel.isPresent() ? channel.get().configuredDelay() : Duration.ZERO;
        return switch (condition) {
            case UNREACHABLE -> when(!server.isLastCheckValid(), condition);
            case BINLOG_SERVER -> when(instance.isBinlogServer(), condition);
            case MULTI_SOURCE ->
                when(
                        ClusterScope.channelsWithSource(instance.channels()).size() > 1
                                || !server.observation().otherChannels().isEmpty(),
                        condition);
            case NO_BINARY_LOG -> when(!instance.binaryLog().isEnabled() && !instance.isBinlogServer(), condition);
            case NO_REPLICA_UPDATES ->
                when(
                        instance.binaryLog().isEnabled()
                                && !instance.binaryLog().logsReplicaUpdates()
                                && !instance.isBinlogServer(),
                        condition);
            case NOT_REPLICATING ->
                when(!isPrimary() && server.isLastCheckValid() && !instance.isReplicating(), condition)
                        .map(text -> channel.map(
                                        c -> text + ": I/O thread " + c.ioThread() + ", SQL thread " + c.sqlThread())
                                .orElse(text));
            case GROUP_MEMBER -> when(instance.group().isPresent(), condition);
            case CO_PRIMARY -> when(server.isCoPrimary(), condition);
            case DELAYED -> when(!delay.isZero(), condition).map(text -> text + " of " + delay.toSeconds() + " s");
            case LAGGING ->
                maxLag.filter(limit -> !isPrimary() && instance.isReplicating())
                        .filter(limit -> delay.compareTo(limit) > 0
                                || instance.lag().fold(lag -> lag.compareTo(limit) > 0, () -> true))
                        .map(limit -> "it lags by " + instance.lag() + ", but at most " + limit.toSeconds()
                                + " s of lag is allowed");
            case ERRANT_TRANSACTIONS ->
                measured.map(Measured::errant)
                        .orElseGet(instance.gtid()::errant)
                        .filter(errant -> !errant.isEmpty())
                        .map(errant -> condition.meaning() + ": " + errant.toLine());
            case SKIPS_ERRORS ->
                ApplierSettings.errorSkippingSetting(instance)
                        .map(setting -> condition.meaning() + " (" + setting + ")");
            case OFFLINE_MODE -> when(instance.settings().isOn("offline_mode"), condition);
            case REPLICATION_FILTER, OTHER_FILTER, MARKED_INCOMPLETE -> detectFilter(condition, channel);
            case RECEIVER_STALLED, APPLIER_STALLED ->
                ReplicaStall.of(server)
                        .filter(stall -> (stall == ReplicaStall.RECEIVER) == (condition == Condition.RECEIVER_STALLED))
                        .map(ReplicaStall::describe);
            case APPLIER_BLOCKED, LOCK_HELD ->
                measured.map(Measured::blockage)
                        .orElseGet(() -> condition == Condition.LOCK_HELD
                                ? instance.impairments().heldLock()
                                : instance.impairments().blockage())
                        .filter(blockage -> blockage.isLock() == (condition == Condition.LOCK_HELD))
                        .map(Blockage::describe);
            case GAP, PURGED_GAP ->
                measured.map(Measured::gap)
                        .orElseGet(() -> ReplicationGaps.of(server, topology))
                        .filter(gap -> gap.isPermanent() == (condition == Condition.GAP))
                        .map(ReplicationGap::describe);
            case SOURCE_REUSED_GTIDS ->
                topology.sourceOf(server.key())
                        .filter(member -> member.record().has(ReusedGtids.class))
                        .map(source -> source.key() + " has reused GTIDs, so its replicas may have diverged")
                        .or(() -> server.record()
                                .get(UncomparedGtids.class)
                                .map(entry -> "it may have another transaction under "
                                        + entry.gtids().toLine()));
            case LOSES_ACCOUNT ->
                when(!instance.impairments().channelsWithoutAccount().isEmpty(), condition);
            case THREAD_RUNNING ->
                when(
                        instance.channels().stream()
                                .anyMatch(c ->
                                        c.ioThread() != ThreadState.STOPPED || c.sqlThread() != ThreadState.STOPPED),
                        condition);
            case WRITABLE -> when(!instance.isReadOnly(), condition);
            default -> throw new IllegalArgumentException(condition + " has no detection");
        };
    }

    /** The three conditions exclude each other, so that a server has one reason for its missing rows. */
    private Optional<String> detectFilter(Condition condition, Optional<ReplicationChannel> channel) {
        boolean hasOwnFilter = !isPrimary()
                && (channel.filter(ReplicationChannel::isFiltered).isPresent()
                        || server.channel()
                                .filter(ReplicationChannel::isFiltered)
                                .isPresent());
        Condition cause = hasOwnFilter ? Condition.REPLICATION_FILTER : Condition.OTHER_FILTER;
        if (!hasOwnFilter && IncompleteData.isMarkedByOperator(server)) {
            cause = Condition.MARKED_INCOMPLETE;
        }
        return cause != condition
                ? Optional.empty()
                : IncompleteData.describeFilteredRows(server, primary, topology)
                        .or(() -> Optional.of("replication filters were added to it after the last probe")
                                .filter(text -> hasOwnFilter))
                        .map(text -> "its data may be incomplete: " + text);
    }

    private boolean isPrimary() {
        return server.key().equals(primary.key());
    }

    private static Optional<String> when(boolean isPresent, Condition condition) {
        return isPresent ? Optional.of(condition.meaning()) : Optional.empty();
    }
}
