package io.quorate.control.act.recovery.run;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.RecoveryChange.RecordIntent;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.RequiredGtids;
import io.quorate.model.intent.ServerIntent;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A recovery's part of its {@link ClusterIntent}, which it commits before it changes a server. To save time, the intent
 * is proposed while the servers are still being read, and its commit is awaited only just before the change. Only the
 * recovery's thread may use this class.
 */
public final class IntentWriter {

    private final RecoveryContext context;
    private final RecoveryRequest request;
    private final RecoveryKind kind;

    /** The cluster's intent when this recovery began. */
    private final ClusterIntent earlier;

    /** The entries that this recovery has taken over as they are. */
    private final Set<InstanceKey> inherited = new TreeSet<>();

    private final Set<InstanceKey> settled = new TreeSet<>();
    private ClusterIntent intent;
    private Optional<RecordIntent> latestProposal = Optional.empty();
    private CompletionStage<Verdict> latestCommit = CompletableFuture.completedFuture(Verdict.allowed());

    IntentWriter(RecoveryContext context) {
        this.context = context;
        this.request = context.request();
        this.kind = request.kind().orElseThrow();
        ReplicatedState state = context.state();
        InstanceKey primary = request.topology()
                .primary()
                .filter(root -> !kind.replacesPrimary())
                .map(Member::key)
                .orElse(request.failure().key());
        Optional<ClusterIntent> ofPredecessor =
                request.predecessor().flatMap(recovery -> state.clusterIntents().of(recovery, state.recoveries()));
        this.earlier = ofPredecessor
                .or(() -> state.clusterIntents().ofPrimary(primary))
                .orElseGet(() -> ClusterIntent.empty(primary, request.uid()));
        this.intent = ClusterIntent.empty(earlier.primary(), request.uid())
                .withRequired(earlier.required()
                        .filter(required -> kind.replacesPrimary())
                        .map(required -> ofPredecessor.isPresent()
                                ? new RequiredGtids(required.gtids(), request.uid())
                                : required));
        // The entries of a recovery that has ended may have been dropped since.
        request.predecessor()
                .filter(recovery -> ofPredecessor.isEmpty() || !recovery.isRunning())
                .ifPresent(recovery -> inherit(rebuild(recovery, primary, request.topology()), entry -> true));
        ofPredecessor.ifPresent(
                stored -> inherit(stored, entry -> entry.recoveryUid().equals(stored.recoveryUid())));
        inherit(earlier, entry -> entry.isOfFailover() && entry.kind() == kind && entry.isRollback());
    }

    /** The intent of a recovery before any promotion, as far as its record shows that. */
    private static ClusterIntent rebuild(RecoveryRecord recovery, InstanceKey primary, Topology topology) {
        ClusterIntent intent = ClusterIntent.empty(primary, recovery.uid());
        RecoveryRecord.RecoveryIntent recorded = recovery.intent().orElse(null);
        if (recorded == null) {
            return intent;
        }
        List<InstanceKey> interimSources =
                recovery.isPlanned() ? recorded.successor().stream().toList() : recorded.stoppedReplicas();
        for (InstanceKey key : recovery.isPlanned() ? recovery.failure().replicas() : recorded.stoppedReplicas()) {
            intent = intent.with(key, ServerIntent.ofReplica(recovery, key).withInterimSources(interimSources));
        }
        InstanceKey candidate = recorded.successor().orElse(null);
        if (candidate == null) {
            return intent;
        }
        // MariaDB always has GTIDs, but its replicas may still use binlog coordinates.
        Optional<ServerIntent.Channel> channel = topology.member(candidate)
                .flatMap(Member::channel)
                .or(() -> topology.members().stream()
                        .flatMap(member -> member.channel().stream())
                        .min(Comparator.comparing(ReplicationChannel::usesGtid)))
                .map(ServerIntent.Channel::of);
        intent = intent.with(
                candidate,
                ServerIntent.ofCandidate(recovery, candidate)
                        .withInterimSources(interimSources)
                        .withChannel(channel));
        return recovery.isPlanned()
                ? intent.with(
                        primary,
                        ServerIntent.derived(
                                        recovery.uid(), recovery.kind(), Optional.empty(), ServerIntent.Threads.BOTH)
                                .withRole(ServerIntent.Role.PRIMARY)
                                .withChannel(channel))
                : intent;
    }

    private void inherit(ClusterIntent source, Predicate<ServerIntent> filter) {
        for (InstanceKey key : source.serversWhere(filter)) {
            intent = intent.with(key, source.server(key).orElseThrow().ownedBy(request.uid(), kind));
            inherited.add(key);
        }
    }

    /** Holds only this recovery's entries. */
    public ClusterIntent current() {
        return intent;
    }

    /** What earlier recoveries have recorded. */
    public ClusterIntent earlier() {
        return earlier;
    }

    /** Records the state of a server that this recovery has not changed yet. Any other entry only follows a start by hand. */
    public void add(Instance server, ServerIntent.Threads threads) {
        if (!inherited.contains(server.key())
                && !(context.mayHaveChanged(server.key())
                        && intent.server(server.key()).isPresent())) {
            ServerIntent entry = ServerIntent.of(request.uid(), kind, server, threads);
            intent = intent.with(
                    server.key(),
                    earlier.server(server.key()).map(entry::continuing).orElse(entry));
        } else if (threads.io()) {
            update(server.key(), entry -> entry.isNeverStartedOn(server) ? entry.withThreads(threads) : entry);
        }
    }

    /** Records a replica of a failed server. An I/O thread that an error or a forced reconnect has stopped is to run again. */
    public void addAsFound(Instance replica, ReplicationChannel channel) {
        boolean isInterrupted =
                (channel.ioError().isPresent() && channel.sqlThread().isRunning())
                        || context.records().of(replica.key()).has(ReconnectIntent.class);
        add(
                replica,
                ServerIntent.Threads.startedIn(channel)
                        .union(new ServerIntent.Threads(isInterrupted, /* sql= */ false)));
    }

    /** Records a replica that cannot be read, and was running below the given source. An existing entry is kept. */
    public void addUnread(InstanceKey key, InstanceKey source) {
        if (intent.server(key).isEmpty() && earlier.server(key).isEmpty()) {
            intent = intent.with(
                    key, ServerIntent.derived(request.uid(), kind, Optional.of(source), ServerIntent.Threads.BOTH));
        }
    }

    /** Does nothing if the server has no entry. */
    public void update(InstanceKey key, UnaryOperator<ServerIntent> change) {
        intent.server(key).ifPresent(entry -> intent = intent.with(key, change.apply(entry)));
    }

    public void require(GtidSet gtids) {
        intent = intent.withRequired(Optional.of(RequiredGtids.of(gtids, request.uid())));
    }

    /** Follows the change that the publication of the successor makes to the stored intent. */
    public void promote(InstanceKey successor) {
        intent = intent.withPrimary(successor, request.uid());
        settled.clear();
    }

    /** Marks entries as reached or given up. They are dropped by the commit of the recovery's result. */
    public void settle(Collection<InstanceKey> servers) {
        settled.addAll(servers);
    }

    /** The servers that may differ from their entries. */
    public List<InstanceKey> unsettled() {
        return intent.servers().keySet().stream()
                .filter(key -> !settled.contains(key))
                .filter(key -> inherited.contains(key)
                        || earlier.server(key).isPresent()
                        || context.mayHaveChanged(key)
                        || !intent.server(key).orElseThrow().isRollback())
                .toList();
    }

    /** The entries to drop when the recovery ends. */
    public List<InstanceKey> entriesToDrop() {
        return latestProposal.isPresent()
                ? List.copyOf(intent.without(unsettled()).servers().keySet())
                : List.of();
    }

    /** Proposes the intent, with the running replicas that are about to be stopped. */
    public void proposeStop(List<InstanceKey> replicas) {
        propose(new RecoveryIntent(withInherited(replicas), Optional.empty()));
    }

    /** Adds to the latest proposal. A candidate that was given up stays named, because it may have been promoted. */
    public void proposeMoreStops(List<InstanceKey> replicas) {
        propose(new RecoveryIntent(
                withProposed(replicas),
                latestProposal.flatMap(last -> last.intent().successor())));
    }

    /** Proposes the intent, with the candidate whose promotion is about to begin. */
    public void proposePromotion(List<InstanceKey> stoppedReplicas, InstanceKey candidate) {
        update(candidate, entry -> entry.withRole(ServerIntent.Role.CANDIDATE));

        propose(new RecoveryIntent(withProposed(stoppedReplicas), Optional.of(candidate)));
    }

    private List<InstanceKey> withProposed(List<InstanceKey> replicas) {
        return withInherited(Stream.concat(
                        replicas.stream(),
                        latestProposal.stream().flatMap(last -> last.intent().stoppedReplicas().stream()))
                .toList());
    }

    private List<InstanceKey> withInherited(List<InstanceKey> replicas) {
        return Stream.concat(
                        replicas.stream(),
                        request.inheritedIntent().stream().flatMap(recorded -> recorded.stoppedReplicas().stream()))
                .distinct()
                .toList();
    }

    /** Proposes the intent of the interrupted recovery as this recovery's own. */
    public void proposeInherited() {
        request.inheritedIntent().ifPresent(this::propose);
    }

    /** Proposes what has been added to the intent since its last proposal, if anything. */
    public void proposeAdditions() {
        latestProposal
                .filter(last -> !last.cluster().equals(Optional.of(intent)))
                .ifPresent(last -> propose(last.intent()));
    }

    /** Unlike the other methods, this one may be called by parallel tasks, while the recovery's thread waits for them. */
    synchronized CompletionStage<Verdict> proposeStartByHand(InstanceKey replica) {
        update(replica, entry -> entry.withThreads(ServerIntent.Threads.BOTH));
        proposeAdditions();
        return latestCommit;
    }

    /** Waits for the latest proposal. */
    public Verdict awaitCommit() {
        return context.tasks().await(latestCommit);
    }

    private void propose(RecoveryIntent summary) {
        ReplicatedLog log = context.services().log();
        RecordIntent change = new RecordIntent(request.uid(), context.lease().epoch(), summary, Optional.of(intent));
        if (summary.successor().isEmpty() && latestProposal.equals(Optional.of(change))) {
            return;
        }
        latestProposal = Optional.of(change);
        latestCommit = log.propose(change)
                .handle((outcome, error) -> error == null
                        ? outcome.fold(_ -> Verdict.allowed(), Verdict::refused)
                        : Verdict.unknown("failed to store the recovery's intent: " + error.getMessage()));
    }
}
