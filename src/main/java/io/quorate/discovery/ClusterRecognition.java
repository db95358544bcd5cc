package io.quorate.discovery;

import akka.actor.typed.ActorSystem;
import io.quorate.concurrent.PeriodicTask;
import io.quorate.log.ReplicatedLog;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.ReadModel;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.ClusterBook;
import io.quorate.statemachine.ClusterChange;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.NoteChange;
import io.quorate.statemachine.ServerStatuses;
import io.quorate.supervision.Lineage;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the leading node write down which replication cluster is which, as {@link Lineage} tells it. */
public final class ClusterRecognition {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterRecognition.class);
    private static final Duration EVERY = Duration.ofSeconds(2);

    private final ReplicatedLog log;
    private final ReadModel readModel;
    private final InstantSource clock;
    private final Lineage lineage = new Lineage(() -> ClusterBook.id(new SecureRandom().nextLong()));
    private final Set<String> disputes = new HashSet<>();
    private CompletableFuture<?> proposed = CompletableFuture.completedFuture(null);

    private ClusterRecognition(ReplicatedLog log, ReadModel readModel, InstantSource clock) {
        this.log = log;
        this.readModel = readModel;
        this.clock = clock;
    }

    public static void start(ActorSystem<?> system, ReplicatedLog log, ReadModel readModel, InstantSource clock) {
        ClusterRecognition recognition = new ClusterRecognition(log, readModel, clock);
        PeriodicTask.each(EVERY, system, "Cluster identification failed", recognition::look);
    }

    private synchronized void look() {
        if (!log.leadership().isLeader() || !proposed.isDone()) {
            return;
        }
        ClusterState state = log.state();
        Set<InstanceKey> busy = state.recoveries().recoveries().stream()
                .filter(r -> r.isRunning() && r.kind().replacesHead())
                .map(r -> r.failure().key())
                .collect(Collectors.toSet());
        List<ClusterView> clusters = List.copyOf(readModel.view().clusters());
        ServerStatuses statuses = state.recoveries().servers();
        List<Change> changes = new ArrayList<>(lineage.changes(
                clusters.stream().map(cluster -> seen(cluster, statuses)).toList(),
                state.clusters(),
                state.fleet().known(),
                busy,
                clock.instant()));
        changes.addAll(endedDowntimes(clusters, statuses));
        proposed = CompletableFuture.allOf(changes.stream().map(this::propose).toArray(CompletableFuture[]::new));
        clusters.forEach(this::tellDispute);
    }

    /** A server that a recovery downtimed has become the recorded, writable primary: the downtime would block its failover. */
    private List<Change> endedDowntimes(List<ClusterView> clusters, ServerStatuses statuses) {
        return clusters.stream()
                .filter(cluster -> cluster.id().isPresent() && head(cluster, statuses) == Lineage.Head.WRITABLE)
                .flatMap(cluster -> cluster.topology().primary().stream())
                .filter(primary -> statuses.of(primary.key())
                        .filter(status -> status.primary().equals(status.key()))
                        .isPresent())
                .flatMap(primary -> primary.annotations().ownDowntimeAt(clock.instant()).stream())
                .filter(Downtime::isLostInRecovery)
                .<Change>map(downtime -> new NoteChange.EndDowntime(downtime.key()))
                .toList();
    }

    private CompletableFuture<Void> propose(Change change) {
        if (change instanceof ClusterChange.Follow follow) {
            LOG.info("The cluster {} has a new primary and is now named {}", follow.from(), follow.to());
        }
        return log.propose(change)
                .handle((outcome, failure) -> {
                    if (failure != null) {
                        LOG.warn("Failed to store cluster IDs: {}", failure.toString());
                    }
                    return (Void) null;
                })
                .toCompletableFuture();
    }

    /** Each once, for as long as it lasts. */
    private void tellDispute(ClusterView cluster) {
        Optional<String> dispute = cluster.aliasDispute().map(d -> d.describe(cluster.name()));
        if (dispute.isEmpty()) {
            disputes.removeIf(told -> told.startsWith(cluster.name() + " "));
        } else if (disputes.add(dispute.get())) {
            LOG.warn(dispute.get());
        }
    }

    private static Lineage.Seen seen(ClusterView cluster, ServerStatuses statuses) {
        Set<InstanceKey> members = new HashSet<>();
        Set<InstanceKey> answering = new HashSet<>();
        Set<InstanceKey> shared = new HashSet<>();
        for (Member member : cluster.topology().members()) {
            members.add(member.key());
            if (member.observation().shared().isPresent()) {
                shared.add(member.key());
            }
            if (member.isLastCheckValid()) {
                answering.add(member.key());
            }
        }
        return new Lineage.Seen(
                cluster.name(),
                cluster.alias(),
                cluster.aliasDispute().map(dispute -> dispute.alias()).orElse(cluster.alias()),
                head(cluster, statuses),
                members,
                answering,
                InstanceKey.parse(cluster.name())
                        .flatMap(statuses::of)
                        .filter(status -> status.state() == ServerStatus.State.RELEASED
                                && !status.primary().equals(status.key()))
                        .isPresent(),
                shared);
    }

    private static Lineage.Head head(ClusterView cluster, ServerStatuses statuses) {
        List<Member> heads = cluster.topology().heads();
        if (!heads.isEmpty() && heads.stream().map(Member::key).allMatch(statuses::isFenced)) {
            return Lineage.Head.FENCED;
        }
        return heads.stream()
                .filter(member -> !statuses.isFenced(member.key()))
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.instance().stream())
                .map(instance -> instance.isReadOnly() ? Lineage.Head.READ_ONLY : Lineage.Head.WRITABLE)
                .max(Comparator.naturalOrder())
                .orElse(Lineage.Head.SILENT);
    }
}
