package io.quorate.control.diagnose.supervision;

import io.quorate.control.act.reconcile.ForcedReconnects;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.EmergencyAction;
import io.quorate.control.diagnose.analysis.EmergencyThrottle;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.control.diagnose.analysis.ServerRole;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects missing evidence for diagnoses by requesting probes and by making replicas reconnect to their source. A
 * throttle limits how often this happens. Only the leader forces reconnects, and only in clusters for which automatic
 * recovery is enabled.
 *
 * <p>Used by one supervisor, on its thread; never blocks.
 */
final class EmergencyProber {

    private static final Logger LOG = LoggerFactory.getLogger(EmergencyProber.class);

    /** A follower starts no recovery, and collects the missing evidence at once if it becomes the leader. */
    private static final Duration LARGE_OUTAGE_FOLLOWER_INTERVAL = Duration.ofSeconds(30);

    private final RecoveryServices services;
    private final ForcedReconnects reconnects;
    private final ReadModel readModel;
    private final BooleanSupplier isFleetLarge;
    private final Consumer<Set<InstanceKey>> probeRequester;
    private final Consumer<ForcedReconnect> reconnectResultListener;

    /** The replicas with a forced reconnect whose result has not reached the supervisor yet. */
    private final Set<InstanceKey> pendingReconnects = new HashSet<>();

    private EmergencyThrottle throttle = EmergencyThrottle.NONE;

    /**
     * @param reconnectResultListener receives the result of a reconnect on another thread; must arrange for
     *     {@link #onReconnectEnded} to be called on the supervisor's thread
     */
    EmergencyProber(
            RecoveryServices services,
            ForcedReconnects reconnects,
            ReadModel readModel,
            BooleanSupplier isFleetLarge,
            Consumer<Set<InstanceKey>> probeRequester,
            Consumer<ForcedReconnect> reconnectResultListener) {
        this.services = services;
        this.reconnects = reconnects;
        this.readModel = readModel;
        this.isFleetLarge = isFleetLarge;
        this.probeRequester = probeRequester;
        this.reconnectResultListener = reconnectResultListener;
    }

    /**
     * @param reconnectRequests requests to reconnect the replicas of a source that is reachable again
     * @return the reconnects that were started
     */
    List<ForcedReconnect> runEmergencyActions(
            List<Diagnosis> diagnoses, List<EmergencyAction> reconnectRequests, Topology topology, Instant now) {
        List<ForcedReconnect> startedReconnects = new ArrayList<>();
        for (EmergencyAction action : reconnectRequests) {
            boolean isPrimary =
                    topology.roots().stream().anyMatch(root -> root.key().equals(action.source()));
            if (mayChangeServers(topology) && isAutomaticRecoveryEnabled(isPrimary, topology)) {
                startedReconnects.addAll(reconnect(action, topology, now));
            }
        }
        Set<InstanceKey> serversToProbe = new TreeSet<>();
        for (Diagnosis diagnosis : diagnoses) {
            for (EmergencyAction action : diagnosis.emergencyActions()) {
                if (action.kind() != EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS) {
                    serversToProbe.addAll(selectTargets(action, topology, now));
                } else if (mayChangeServers(topology) && isReconnectWanted(diagnosis, topology)) {
                    startedReconnects.addAll(reconnect(action, topology, now));
                }
            }
        }
        if (!serversToProbe.isEmpty()) {
            probeRequester.accept(serversToProbe);
        }
        return startedReconnects;
    }

    void onReconnectEnded(ForcedReconnect reconnect) {
        pendingReconnects.remove(reconnect.replica());
        probeRequester.accept(Set.of(reconnect.replica()));
    }

    boolean isIdle() {
        return pendingReconnects.isEmpty();
    }

    private List<InstanceKey> selectTargets(EmergencyAction action, Topology topology, Instant now) {
        // Results queue up when many clusters of a large fleet fail. Asking again would only lengthen that queue.
        List<InstanceKey> targets = action.targets().stream()
                .filter(key -> !(isFleetLarge.getAsBoolean() && isAwaitingProbe(key, topology, now)))
                .toList();
        boolean isLeftToLeader = !readModel.leadership().isLeader() && readModel.isLargeOutage(now);
        Duration minInterval = isLeftToLeader ? LARGE_OUTAGE_FOLLOWER_INTERVAL : action.minInterval();
        EmergencyThrottle.Selection selection =
                throttle.tryAcquire(action.withTargets(targets).withMinInterval(minInterval), now);
        throttle = selection.updatedThrottle();
        return selection.targets();
    }

    private boolean isAwaitingProbe(InstanceKey key, Topology topology, Instant now) {
        return topology.member(key)
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.observation().lastChecked())
                .filter(lastChecked -> throttle.isAwaitingProbe(key, lastChecked, now))
                .isPresent();
    }

    private boolean mayChangeServers(Topology topology) {
        return services.log().leadership().isLeader()
                && !policy(topology).scope().isObserveOnly()
                && !services.log().state().recoveries().areRecoveriesDisabled();
    }

    private boolean isReconnectWanted(Diagnosis diagnosis, Topology topology) {
        if (diagnosis.code() == DiagnosisCode.STUCK_REPLICA) {
            return policy(topology).otherFailures().reconnectsStuckReplicas()
                    && !diagnosis.isSuppressedByDowntime()
                    && !diagnosis.isIgnored();
        }
        ServerRole role = diagnosis.facts().serverRole();
        return isAutomaticRecoveryEnabled(role == ServerRole.PRIMARY || role == ServerRole.CO_PRIMARY, topology);
    }

    private boolean isAutomaticRecoveryEnabled(boolean isPrimary, Topology topology) {
        RecoveryPolicy.Scope scope = policy(topology).scope();
        ClusterFilter filter = isPrimary ? scope.primaryFilter() : scope.intermediateSourceFilter();
        String alias = readModel
                .view()
                .cluster(topology.name())
                .map(ClusterView::alias)
                .orElse("");
        return filter.matches(topology.name(), alias);
    }

    private RecoveryPolicy policy(Topology topology) {
        return services.policies().of(topology.name()).recovery();
    }

    private List<ForcedReconnect> reconnect(EmergencyAction action, Topology topology, Instant now) {
        List<ForcedReconnect> startedReconnects = new ArrayList<>();
        for (InstanceKey key : action.targets()) {
            Optional<ReplicationChannel> channel = topology.member(key).flatMap(Member::channel);
            ForcedReconnects.Purpose purpose =
                    topology.sourceOf(key).filter(Member::isLastCheckValid).isPresent()
                            ? ForcedReconnects.Purpose.REPAIR
                            : ForcedReconnects.Purpose.CONFIRM_FAILURE;
            if (channel.isEmpty()
                    || pendingReconnects.contains(key)
                    || !reconnects.mayStart(key, channel.get().source(), purpose)) {
                continue;
            }
            EmergencyThrottle.Decision decision = throttle.tryAcquire(key, action, now);
            throttle = decision.updatedThrottle();
            if (decision.isAllowed()) {
                LOG.info("Making {} reconnect to its source: {}", key, action.reason());
                reconnects
                        .start(key, channel.get(), purpose, now, reconnectResultListener)
                        .ifPresent(reconnect -> {
                            pendingReconnects.add(key);
                            startedReconnects.add(reconnect);
                        });
            }
        }
        return startedReconnects;
    }
}
