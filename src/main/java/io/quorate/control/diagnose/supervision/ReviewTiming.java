package io.quorate.control.diagnose.supervision;

import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether a {@link Supervisor} can delay or skip the next review of its cluster. Not thread-safe. */
final class ReviewTiming {

    /**
     * For a healthy cluster of a large fleet, whose ticks would otherwise outnumber its probes, and for a failed cluster
     * that waits in a large outage.
     */
    static final Duration SLOW_TICK_INTERVAL = Duration.ofSeconds(5);

    private static final Duration MAX_HEALTHY_PAUSE = Duration.ofSeconds(20);

    private final SupervisionServices services;
    private final RecoveryScheduler scheduler;
    private final EmergencyProber emergencyProber;

    /** The analysis settings used in the last review; null if that review found a problem. */
    private @Nullable AnalysisSettings lastHealthySettings;

    /** Whether a diagnosis of the last review waits for more time or more evidence. */
    private boolean needsEvidence;

    private Optional<Instant> nextReviewAt = Optional.empty();
    private Instant lastReviewAt = Instant.MIN;

    ReviewTiming(SupervisionServices services, RecoveryScheduler scheduler, EmergencyProber emergencyProber) {
        this.services = services;
        this.scheduler = scheduler;
        this.emergencyProber = emergencyProber;
    }

    void recordReview(List<Diagnosis> diagnoses, AnalysisSettings settings, Instant now) {
        lastReviewAt = now;
        lastHealthySettings = hasNoProblem(diagnoses) ? settings : null;
        nextReviewAt = Optional.empty();
        needsEvidence = false;
        if (!diagnoses.isEmpty()) {
            nextReviewAt = diagnoses.stream()
                    .flatMap(d -> d.actionability().reviewAt().stream())
                    .min(Comparator.naturalOrder());
            needsEvidence = nextReviewAt.isPresent()
                    || diagnoses.stream().anyMatch(d -> !d.emergencyActions().isEmpty());
        }
    }

    /** When time alone next changes a diagnosis of the last review. */
    Optional<Instant> nextReviewAt() {
        return nextReviewAt;
    }

    static boolean hasNoProblem(List<Diagnosis> diagnoses) {
        return diagnoses.isEmpty() || diagnoses.stream().allMatch(d -> d.code() == DiagnosisCode.NO_PROBLEM);
    }

    static boolean repeatsFailure(Observation observation, @Nullable Observation previous) {
        return previous != null
                && observation.failure().isPresent()
                && observation.failingSince().equals(previous.failingSince())
                && observation
                        .failure()
                        .map(ProbeFailure::kind)
                        .equals(previous.failure().map(ProbeFailure::kind));
    }

    /**
     * Whether the next review of a cluster with an unreachable primary can wait, so that the CPU time goes to the
     * promotions. It can on a follower, and on a leader that has nothing to do for the cluster now. Any other
     * observation, a vote and the cluster's turn in the queue of recoveries still cause a review at once.
     */
    boolean isWaitingInLargeOutage(Topology topology, Instant now) {
        return lastHealthySettings == null
                && now.isBefore(lastReviewAt.plus(SLOW_TICK_INTERVAL))
                && topology.roots().stream().noneMatch(Member::isLastCheckValid)
                && canPostponeReview(now);
    }

    /** Whether the tick of a healthy cluster can be skipped, although a large outage has made its probes late. */
    boolean isHealthyInLargeOutage(Topology topology, Instant now) {
        return now.isBefore(lastReviewAt.plus(MAX_HEALTHY_PAUSE)) && canPostponeReview(now) && isSteady(topology);
    }

    /** Whether a change can wait for further changes of the cluster, because no promotion of a large outage needs it. */
    boolean canPostponeReview(Instant now) {
        ReadModel readModel = services.readModel();
        return readModel.isLargeOutage(now) && !(readModel.leadership().isLeader() && isPromotionPending());
    }

    private boolean isPromotionPending() {
        return scheduler.hasRecoveryToStart()
                || (needsEvidence && scheduler.isIdle() && !scheduler.hasQueuedRecovery());
    }

    /**
     * Whether this is a healthy replica of a healthy cluster, whose siblings' results are about to arrive. In a large
     * fleet, the replicas of a source are probed together, and one review then covers all of them.
     *
     * @param waitingCount how many results already wait for the next review
     */
    boolean canWaitForSiblings(Observation observation, Topology topology, int waitingCount) {
        Optional<InstanceKey> source = observation.upstream();
        return lastHealthySettings != null
                && source.isPresent()
                && waitingCount + 1 < topology.replicasOf(source.get()).size()
                && services.isFleetLarge()
                && scheduler.isIdle()
                && observation.isLastCheckValid()
                && observation.instance().filter(Instance::isReplicating).isPresent()
                && topology.sourceOf(observation.key()).map(Member::key).equals(source);
    }

    /** Whether only a new observation, new metadata or new settings can change the cluster's diagnoses. */
    boolean isSteady(Topology topology) {
        for (Member member : topology.members()) {
            if (member.observation().isProbeRunning() || !isHealthyWithoutDowntimeOrMaintenance(member)) {
                return false;
            }
        }
        return lastHealthySettings != null && scheduler.isIdle() && emergencyProber.isIdle();
    }

    /**
     * Whether the periodic review can be skipped: the last review found no problem, the settings are the same, and
     * nothing in the cluster, such as a downtime, changes with time alone.
     */
    boolean canSkipReview(Topology topology, AnalysisSettings settings, Instant now) {
        if (!scheduler.isIdle() || !emergencyProber.isIdle() || !settings.equals(lastHealthySettings)) {
            return false;
        }
        Duration pollPeriod = settings.pollPeriod();
        boolean isReviewRecent = now.isBefore(lastReviewAt.plus(pollPeriod));
        for (Member member : topology.members()) {
            // A probe that is merely late changes no diagnosis. Reviewing every such cluster each second would keep an
            // overloaded node from catching up.
            Observation observation = member.observation();
            boolean isCurrent =
                    (isReviewRecent && !observation.isProbeRunning()) || observation.isCheckedWithin(pollPeriod, now);
            if (!isCurrent || !isHealthyWithoutDowntimeOrMaintenance(member)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isHealthyWithoutDowntimeOrMaintenance(Member member) {
        Annotations annotations = member.annotations();
        return member.isLastCheckValid()
                && (member.observation().upstream().isEmpty() || member.isReplicating())
                && annotations.downtime().isEmpty()
                && annotations.clusterDowntime().isEmpty()
                && annotations.maintenance().isEmpty();
    }

    /** Whether a source has timed out, and no server of the cluster has answered since. */
    static boolean hasNoReplySinceSourceTimedOut(Collection<Observation> observations, Topology topology) {
        Instant lastReply = Instant.MIN;
        Instant timedOutSince = Instant.MIN;
        for (Observation observation : observations) {
            boolean hasTimedOut = observation
                    .failure()
                    .filter(failure -> failure.kind() == ProbeFailure.Kind.TIMEOUT)
                    .isPresent();
            if (!hasTimedOut) {
                lastReply =
                        observation.lastChecked().filter(lastReply::isBefore).orElse(lastReply);
            } else if (!topology.replicasOf(observation.key()).isEmpty()) {
                timedOutSince = observation.failingSince().orElse(timedOutSince);
            }
        }
        return timedOutSince.isAfter(lastReply);
    }
}
