package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.shared.NodeTable;
import io.quorate.consensus.journal.shared.SharedStore;
import io.quorate.consensus.journal.store.StoreSettings;
import io.quorate.consensus.log.ChangeRejected;
import io.quorate.consensus.log.GuardedListener;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.ProposalPipeline;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.consensus.log.ValidatedChange;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of nodes that share a MySQL backend. The holder of a lease appends; the others read the entries and send
 * their proposals through the backend. See docs/internals/adr/0012-shared-backend.md.
 */
public final class SharedLog implements ReplicatedLog {

    /**
     * Reports that the backend lost entries that this node had already applied. The node has replaced its state with
     * the backend's.
     */
    public record Rewind(long appliedIndex, long backendIndex, ReplicatedState lostState) {}

    static final String STOPPED_MESSAGE = "the log of this node is not running";

    private static final Logger LOG = LoggerFactory.getLogger(SharedLog.class);

    private final SharedStore store;
    private final BackendLoop loop;
    private final ProposalPipeline pipeline;
    private final List<Consumer<ReplicatedState>> stateListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<Leadership>> leadershipListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<Rewind>> rewindListeners = new CopyOnWriteArrayList<>();

    public SharedLog(
            StoreSettings.Mysql backend,
            NodeTable.Identity self,
            Duration leaseDuration,
            StoreQuota quota,
            InstantSource clock) {
        this.store = new SharedStore(backend, leaseDuration);
        this.loop = new BackendLoop(store, self, leaseDuration, clock, new Notifier());
        this.pipeline = new ProposalPipeline(this, this::commit, () -> quota, clock);
    }

    /** Call once. */
    public void start() {
        Thread thread = new Thread(loop, "shared-log");
        thread.setDaemon(true);
        thread.start();
    }

    /** Completes when a leader is known or there is a {@link #problem}. Fails if the backend cannot be opened. */
    public CompletionStage<Void> ready() {
        return loop.ready;
    }

    /** Completes after {@link #stop}; fails if the log stopped for another reason. */
    public CompletionStage<Void> ended() {
        return loop.ended;
    }

    /** Gives up leadership permanently, if another node can take it. */
    public void giveUpLeadership() {
        if (loop.nodes.activeNodes().anyMatch(node -> !node.equals(loop.nodes.self()))) {
            loop.disableLeadership();
        }
    }

    /** Releases the lease and disconnects. */
    public CompletionStage<Void> stop() {
        loop.stop();
        return loop.ended;
    }

    /** The reason why this node cannot work at present; empty if it can. */
    public Optional<String> problem() {
        return loop.problem();
    }

    /** Why nodes that reach another server of the backend would not share this log; empty if they would. */
    public Optional<String> sharingProblem() {
        return store.sharingProblem();
    }

    /** Tells the other nodes the codes of the health checks that this node fails. */
    public void setHealthProblems(List<String> problems) {
        loop.nodes.setHealthProblems(problems);
    }

    public NodeCluster nodeCluster() {
        return new SharedBackendCluster(loop);
    }

    @Override
    public CompletionStage<Outcome> propose(Change change) {
        return pipeline.propose(change, Optional.empty());
    }

    @Override
    public CompletionStage<Outcome> propose(Change change, String requestId) {
        return pipeline.propose(change, Optional.of(requestId));
    }

    @Override
    public CompletionStage<Outcome> proposeForClient(Change change, Optional<String> requestId) {
        return pipeline.proposeForClient(change, requestId);
    }

    private CompletionStage<Bytes> commit(ValidatedChange validatedChange, Optional<RequestId> requestId) {
        if (validatedChange.encoded().size() > store.maxPayloadBytes()) {
            throw new ChangeRejected(
                    ChangeRejected.Reason.TOO_LARGE,
                    "the change is " + validatedChange.encoded().size() + " bytes and the backend accepts at most "
                            + store.maxPayloadBytes()
                            + "; split it, or raise max_allowed_packet and MySQLOrchestratorMaxAllowedPacket");
        }
        if (!supports(validatedChange.change().format())) {
            return CompletableFuture.failedFuture(new LogUnavailable(
                    "this change needs log format " + validatedChange.change().format() + "; upgrade all nodes first"));
        }
        Optional<String> outdatedNode = loop.outdatedNodeProblem();
        if (outdatedNode.isPresent()) {
            return CompletableFuture.failedFuture(new LogUnavailable(outdatedNode.get()));
        }
        OptionalLong epoch = loop.election.ownEpoch(System.nanoTime());
        Optional<String> problem = problem();
        if (epoch.isEmpty() && problem.isPresent()) {
            return CompletableFuture.failedFuture(new LogUnavailable(problem.get()));
        }
        CompletionStage<Bytes> result = loop.queue.add(validatedChange, requestId, epoch);
        if (loop.isStopping()) {
            loop.queue.rejectAll(STOPPED_MESSAGE);
        }
        loop.wake();
        return result;
    }

    @Override
    public boolean supports(int format) {
        return format <= Formats.MINIMUM
                || (format <= Formats.CURRENT && loop.nodes.activeNodes().allMatch(node -> format <= node.logFormat()));
    }

    @Override
    public ReplicatedState state() {
        return loop.appliedLog.journalState().state();
    }

    /**
     * Checks the lease against the clock on every call, so that a leader that was paused or disconnected learns of its
     * expired lease before its next step.
     */
    @Override
    public Leadership leadership() {
        return loop.election.leadership(System::nanoTime, loop.nodes::nameOf);
    }

    @Override
    public Subscription onApplied(Consumer<ReplicatedState> listener) {
        return subscribe(stateListeners, listener);
    }

    @Override
    public Subscription onLeadership(Consumer<Leadership> listener) {
        return subscribe(leadershipListeners, listener);
    }

    @Override
    public Subscription onCurrentAndFutureLeadership(Consumer<Leadership> listener) {
        Subscription subscription = onLeadership(listener);
        listener.accept(leadershipIgnoringLateRenewal());
        return subscription;
    }

    private Leadership leadershipIgnoringLateRenewal() {
        Leadership currentLeadership = leadership();
        return new Leadership(
                loop.election.holdsEpoch(System.nanoTime()), currentLeadership.epoch(), currentLeadership.leader());
    }

    public Subscription onRewind(Consumer<Rewind> listener) {
        return subscribe(rewindListeners, listener);
    }

    private static <T> Subscription subscribe(List<Consumer<T>> listeners, Consumer<T> listener) {
        Consumer<T> guardedListener = new GuardedListener<>(listener);
        listeners.add(guardedListener);
        return () -> listeners.remove(guardedListener);
    }

    private final class Notifier implements BackendLoop.Listener {
        private Leadership announcedLeadership = Leadership.NONE;

        @Override
        public void onApplied(ReplicatedState state) {
            stateListeners.forEach(listener -> listener.accept(state));
        }

        /**
         * Announces a change of leadership. As with Raft, a leader that renews its lease late stays in the same epoch,
         * so the late renewal is not announced as a change.
         */
        @Override
        public void onRoundEnded() {
            Leadership currentLeadership = leadershipIgnoringLateRenewal();
            if (!currentLeadership.equals(announcedLeadership)) {
                announcedLeadership = currentLeadership;
                LOG.info(
                        "Leader of epoch {}: {}",
                        currentLeadership.epoch(),
                        currentLeadership.isLeader()
                                ? "this node"
                                : currentLeadership.leader().orElse("none"));
                leadershipListeners.forEach(listener -> listener.accept(currentLeadership));
            }
        }

        @Override
        public void onRewound(Rewind rewind) {
            rewindListeners.forEach(listener -> listener.accept(rewind));
        }
    }
}
