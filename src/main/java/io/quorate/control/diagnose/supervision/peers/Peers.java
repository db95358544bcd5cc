package io.quorate.control.diagnose.supervision.peers;

import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.probing.ProbeSharing;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.Verdict;
import io.quorate.model.claims.ClaimPriority;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.PeerNode;
import io.quorate.model.nodes.ProbePlan;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's cooperation with the other nodes. The node answers their requests even if votes and shared probing are
 * off in its own settings. Thread-safe.
 */
public final class Peers {

    /** The interval at which {@link #tick} must be called. */
    public static final Duration TICK_INTERVAL = Duration.ofMillis(200);

    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);
    private static final int FREQUENT_STATUS_INTERVAL_TICKS = 5;
    private static final int IDLE_STATUS_INTERVAL_TICKS = 25;

    /**
     * For this many ticks after the start, the status is exchanged often, so that a wrong clock is noticed before this
     * node can become the leader.
     */
    private static final int START_TICKS = 50;

    private static final int MAX_TALLIES_IN_STATUS = 200;

    /**
     * The minimum time between two leadership transfers by a node that cannot reach its servers. A node that is
     * configured as the preferred leader takes leadership back, so without this limit the transfers would never stop.
     */
    private static final Duration MIN_TRANSFER_INTERVAL = Duration.ofMinutes(5);

    /** The services that this class needs from the rest of the node. No method blocks. */
    public interface Host {
        Leadership leadership();

        /** Makes a new attempt to reach the server. */
        CompletionStage<Observation> probeServer(InstanceKey server);

        /** Receives another node's probe result. */
        void acceptPeerResult(Observation result);

        /** Starts a leadership transfer. Returns false if the transfer cannot start yet. */
        boolean yieldLeadership();

        /** Whether an operation or a job runs, which a leadership transfer would interrupt. */
        boolean hasRunningWork();

        /** Encodes and decodes batches of probe results, so that votes and statuses do not wait for them. */
        default Executor resultExecutor() {
            return Runnable::run;
        }

        /** Whether this node is behind with its probes. */
        default boolean isOverloaded() {
            return false;
        }

        /**
         * Restarts this node with its clock moved by the given amount. Called again after each status exchange until
         * the restart happens.
         */
        default void shiftClock(Duration offset) {}
    }

    private final PeerChannel channel;
    private final Host host;
    private final Supplier<PeerSettings> settings;
    private final InstantSource clock;
    private final LocalProbes probes;
    private final ResultReader results;
    private final PeerClocks clocks;
    private final NodeStatuses statuses;
    private final Voting voting;
    private final LeaderReachability leaderReachability;
    private final UnreachedServers unreachedServers;
    private final ProbePlanner planner = new ProbePlanner();
    private volatile Set<String> impairedNodes = Set.of();
    private List<String> warnings = List.of();
    private Instant lastTransferAt = Instant.MIN;
    private long ticks;

    public Peers(PeerChannel channel, Host host, Supplier<PeerSettings> settings, Audit audit, InstantSource clock) {
        this.channel = channel;
        this.host = host;
        this.settings = settings;
        this.clock = clock;
        this.probes = new LocalProbes(channel.self(), settings.get().sharesProbes(), clock.instant());
        this.results = new ResultReader(channel, host::acceptPeerResult, host.resultExecutor(), clock);
        this.leaderReachability = new LeaderReachability(channel, probes);
        this.unreachedServers = new UnreachedServers(channel, host, probes);
        this.clocks = new PeerClocks(clock);
        this.statuses = new NodeStatuses(channel, clocks, clock);
        this.voting = new Voting(channel, settings, host::leadership, () -> impairedNodes, audit, clock);
    }

    /** The answer of {@link Host#hasRunningWork} for a replicated state. */
    public static boolean hasRunningWork(ReplicatedState state, Instant now) {
        return state.jobRegistry().open().findAny().isPresent()
                || state.metadata().maintenances().keySet().stream()
                        .flatMap(server -> Claims.onServer(state, server, now))
                        .anyMatch(claim -> claim.priority() == ClaimPriority.OPERATION);
    }

    /** Starts answering other nodes. */
    public void registerHandlers() {
        leaderReachability.registerHandler();
        channel.registerHandler(
                NodeStatuses.TOPIC,
                request -> CompletableFuture.completedFuture(statuses.encodeReply(status(channel.nodes()))));
        channel.registerHandler(
                Voting.TOPIC,
                request -> host.probeServer(PeerCodec.decode(request, InstanceKey.class))
                        .thenApply(attempt -> PeerCodec.encode(Ballot.Answer.of(attempt))));
        channel.registerHandler(
                ResultReader.TOPIC,
                request -> CompletableFuture.supplyAsync(() -> encodeResults(request), host.resultExecutor()));
    }

    private byte[] encodeResults(byte[] cursor) {
        ResultFeed.Batch batch = probes.feed().read(PeerCodec.decode(cursor, ResultFeed.Cursor.class), clock.instant());
        return PeerCodec.compress(PeerCodec.encode(batch));
    }

    public Agreement agreement() {
        return voting;
    }

    public ProbeSharing probeSharing() {
        return probes;
    }

    /** Whether the nodes' vote confirms the failure now. Also allowed if its recovery needs no vote. */
    public Verdict checkFailure(FailureSummary failure) {
        if (!voting.codesRequiringVote().contains(failure.analysis())) {
            return Verdict.allowed();
        }
        return voting.tally(failure.key())
                .map(tally -> switch (tally.verdict()) {
                    case CONFIRMED -> Verdict.allowed();
                    case REFUTED -> Verdict.refused(tally.describe());
                    case OPEN -> Verdict.unknown(tally.describe());
                })
                .orElseGet(() -> Verdict.unknown("no vote on " + failure.key() + " is open"));
    }

    public synchronized void tick() {
        probes.tick(clock.instant());
        boolean needsFrequentStatus = probes.isShared() || settings.get().isVotingEnabled() || ticks < START_TICKS;
        if (ticks++ % (needsFrequentStatus ? FREQUENT_STATUS_INTERVAL_TICKS : IDLE_STATUS_INTERVAL_TICKS) == 0) {
            exchangeStatus();
        }
        voting.tick();
        if (probes.isShared()) {
            channel.nodes().stream()
                    .map(PeerNode::id)
                    .filter(id -> !id.equals(channel.self()) && sharesProbes(id))
                    .forEach(results::fetch);
        }
    }

    private boolean sharesProbes(String node) {
        return statuses.of(node).filter(NodeStatuses.Status::sharesProbes).isPresent();
    }

    private void exchangeStatus() {
        List<PeerNode> nodes = channel.nodes();
        statuses.refresh(nodes, status(nodes));
        impairedNodes = statuses.impairedNodes(nodes);
        clocks.correction(nodes).ifPresent(host::shiftClock);
        if (host.leadership().isLeader()) {
            runLeaderTasks(nodes);
        } else {
            leaderStatus().ifPresent(leader -> probes.setPlan(leader.plan()));
        }
        host.leadership()
                .leader()
                .filter(id -> !id.equals(channel.self()) && sharesProbes(id))
                .ifPresentOrElse(leaderReachability::fetch, leaderReachability::clear);
        List<String> currentWarnings = report().warnings();
        currentWarnings.stream().filter(warning -> !warnings.contains(warning)).forEach(LOG::warn);
        warnings = currentWarnings;
    }

    private void runLeaderTasks(List<PeerNode> nodes) {
        Instant now = clock.instant();
        ProbePlan plan = planner.nextPlan(
                probes.plan(), nodes, id -> sharesProbes(id) && !impairedNodes.contains(id), settings.get(), now);
        if (!plan.dataCenters().equals(probes.plan().dataCenters())) {
            LOG.info(
                    "Probes are divided among {}",
                    new TreeSet<>(plan.dataCenters().keySet()));
        }
        probes.setPlan(plan);
        if (impairedNodes.contains(channel.self()) && (settings.get().isVotingEnabled() || probes.isShared())) {
            yieldLeadership("most servers");
        }
        Stream.of(unreachedServers.isNeededNow(nodes), unreachedServers.isLastingOutageOfLeader(nodes, now))
                .forEach(check -> check.thenAccept(isReachedByOthers -> {
                    if (isReachedByOthers) {
                        yieldLeadership("a server");
                    }
                }));
    }

    private synchronized void yieldLeadership(String unreachedServers) {
        Instant now = clock.instant();
        if (now.isAfter(lastTransferAt.plus(MIN_TRANSFER_INTERVAL))
                && host.leadership().isLeader()
                && host.yieldLeadership()) {
            LOG.warn("Transferring leadership: this node cannot reach {}, and other nodes can", unreachedServers);
            lastTransferAt = now;
        }
    }

    private NodeStatuses.Status status(List<PeerNode> nodes) {
        return new NodeStatuses.Status(
                probes.isShared(),
                probes.assignedServerCount(),
                probes.cannotReachMostServers(clock.instant()),
                voting.codesRequiringVote(),
                probes.plan(),
                voting.tallies(nodes).stream().limit(MAX_TALLIES_IN_STATUS).toList());
    }

    /** The leader's latest status; empty on the leader itself. */
    private Optional<NodeStatuses.Status> leaderStatus() {
        return host.leadership()
                .leader()
                .filter(id -> !id.equals(channel.self()))
                .flatMap(statuses::of);
    }

    /**
     * The state of all nodes, for the API. A follower reports the leader's tallies and the codes for which the leader
     * requires a vote, because the follower's own settings have no effect.
     */
    public NodesReport report() {
        List<PeerNode> nodes = channel.nodes();
        Optional<NodeStatuses.Status> leader = leaderStatus();
        return new NodesReport(
                channel.self(),
                host.leadership().leader(),
                leader.map(NodeStatuses.Status::codesRequiringVote).orElseGet(voting::codesRequiringVote),
                probes.isShared(),
                probes.knownServerCount(),
                nodes.stream().map(this::reportEntry).toList(),
                leader.map(NodeStatuses.Status::tallies).orElseGet(() -> voting.tallies(nodes)),
                voting.refutedVoteCount(),
                voting.overdueVoteCount(),
                host.isOverloaded(),
                leaderReachability.unreachableServers(host.leadership().isLeader()));
    }

    private NodesReport.Entry reportEntry(PeerNode node) {
        Optional<Integer> assignedServerCount = node.id().equals(channel.self())
                ? Optional.of(probes.assignedServerCount())
                : statuses.of(node.id()).map(NodeStatuses.Status::assignedServerCount);
        Optional<Duration> skew =
                node.id().equals(channel.self()) ? Optional.of(Duration.ZERO) : clocks.skew(node.id());
        return new NodesReport.Entry(
                node,
                assignedServerCount,
                impairedNodes.contains(node.id()),
                skew,
                clocks.hasExcessiveOffset(node.id()));
    }
}
