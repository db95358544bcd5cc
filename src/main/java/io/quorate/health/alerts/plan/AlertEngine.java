package io.quorate.health.alerts.plan;

import io.quorate.consensus.statemachine.AlertChange.UpdateAlerts;
import io.quorate.consensus.statemachine.AlertState;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Notification.Status;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.alerts.ReceiverStatus;
import io.quorate.model.alerts.ReceiverType;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.findings.FindingsReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One node's decisions about alerts. Deterministic, and not thread-safe. Every {@code now} is monotonic time.
 *
 * <p>A new leader copies the stored {@link AlertState}, works on its copy, and keeps proposing the difference. It
 * stores a notification before it sends it, so that the next leader can resolve the alert, and stores the delivery
 * afterwards, so that the next leader does not repeat it. The loss of quorum cannot be stored, so every node tracks
 * that alert in a second state of its own.
 */
public final class AlertEngine {

    /** A notification that cannot be stored is sent after this time anyway. A duplicate is better than no alert. */
    static final Duration MAX_STORE_WAIT = Duration.ofSeconds(3);

    /**
     * What a node knows at one instant.
     *
     * @param leaderEpoch present if this node is the leader and has caught up with the log
     * @param stored the alert state in the replicated log
     * @param leavesQuorumLossToPeer whether another node reports a loss of quorum, or has a leader
     */
    public record Input(
            AlertSettings settings,
            OptionalLong leaderEpoch,
            AlertState stored,
            FindingsReport findings,
            List<RecoveryRecord> recoveries,
            boolean leavesQuorumLossToPeer,
            Instant wallTime) {}

    private final boolean hasPeers;
    private final Map<String, DeliverySchedule> schedules = new HashMap<>();
    private final FindingAlerts quorumAlerts = new FindingAlerts();
    private FindingAlerts leaderAlerts = new FindingAlerts();
    private AlertState quorumState = AlertState.EMPTY;
    private AlertState leaderState = AlertState.EMPTY;
    private OptionalLong lastLeaderEpoch = OptionalLong.empty();
    private boolean isLeader;
    private Optional<Duration> quorumCleanupAt = Optional.empty();
    private Map<String, Duration> unstoredSince = Map.of();
    private List<Receiver> receivers = List.of();
    private long droppedCount;

    /** @param hasPeers false for a single node, which cannot lose a quorum */
    public AlertEngine(boolean hasPeers) {
        this.hasPeers = hasPeers;
    }

    /** Opens and closes alerts. Call about once a second. */
    public void observe(Input input, Duration now) {
        AlertSettings settings = input.settings();
        receivers = settings.receivers();
        List<ObservedFinding> findings = ObservedFinding.allOf(input.findings());
        quorumState = quorumAlerts.update(
                quorumState,
                findings.stream().filter(ObservedFinding::isQuorumLoss).toList(),
                /* isComplete= */ true,
                alert -> input.leavesQuorumLossToPeer(),
                settings,
                now);
        isLeader = input.leaderEpoch().isPresent();
        if (!isLeader) {
            leaderAlerts.forgetAbsences();
            return;
        }
        if (!input.leaderEpoch().equals(lastLeaderEpoch)) {
            beginLeadership(input, now);
        }
        AlertState updated = leaderAlerts.update(
                RecoveryAlerts.update(leaderState, input.recoveries(), settings, input.wallTime()),
                findings.stream().filter(finding -> !finding.isQuorumLoss()).toList(),
                input.findings().isComplete(),
                RecoveryAlerts.isInTakeover(input.recoveries(), input.wallTime()),
                settings,
                now);
        leaderState = Backlog.trim(updated);
        droppedCount +=
                updated.notifications().size() - leaderState.notifications().size();
        if (quorumCleanupAt.filter(at -> now.compareTo(at) >= 0).isPresent()) {
            quorumCleanupAt = Optional.empty();
            resolveForgottenQuorumLoss(input.wallTime());
        }
    }

    private void beginLeadership(Input input, Duration now) {
        lastLeaderEpoch = input.leaderEpoch();
        leaderState = input.stored();
        leaderAlerts = new FindingAlerts();
        // Later than the node that reported the loss would resolve it, so that node's state stays correct.
        quorumCleanupAt = Optional.of(now.plus(input.settings().resolveDelay().multipliedBy(2)))
                .filter(at -> hasPeers);
    }

    /**
     * A node that reported a loss of quorum and then restarted has forgotten its alert. PagerDuty would keep that alert
     * open forever, and it ignores the resolution of an alert that is not open, so every new leader sends one.
     */
    private void resolveForgottenQuorumLoss(Instant wallTime) {
        String id = ObservedFinding.NO_QUORUM;
        Alert alert = new Alert(id, id, FindingSeverity.CRITICAL, "", "", "", "", "", "", wallTime);
        for (Receiver receiver : receivers) {
            if (receiver.type() == ReceiverType.PAGERDUTY
                    && receiver.route().includesService()
                    && quorumState.find(Notification.key(receiver.name(), id)).isEmpty()) {
                quorumState = quorumState.with(Notification.pending(receiver.name(), alert, Status.RESOLVED));
            }
        }
    }

    /** The change to propose next; empty if the stored state is up to date, or this node is not the leader. */
    public Optional<UpdateAlerts> nextChange(AlertState stored) {
        return isLeader ? StateDifference.between(stored, leaderState) : Optional.empty();
    }

    /** The messages to send now. Report the result of each to {@link #onDelivered} or {@link #onFailed}. */
    public List<Delivery> nextDeliveries(AlertState stored, Duration now) {
        Map<String, List<Notification>> byReceiver = Stream.concat(
                        quorumState.notifications().values().stream(), otherNotificationsToSend(stored, now).stream())
                .collect(Collectors.groupingBy(Notification::receiver));
        List<Delivery> deliveries = new ArrayList<>();
        for (Receiver receiver : receivers) {
            List<Notification> notifications = byReceiver.getOrDefault(receiver.name(), List.of());
            schedule(receiver)
                    .next(
                            receiver,
                            notifications.stream().filter(n -> !n.isDelivered()).toList(),
                            notifications.stream()
                                    .filter(Notification::isDelivered)
                                    .toList(),
                            now)
                    .ifPresent(deliveries::add);
        }
        return deliveries;
    }

    private List<Notification> otherNotificationsToSend(AlertState stored, Duration now) {
        if (!isLeader) {
            // Without a leader to send them again, Alertmanager would treat the firing alerts as resolved.
            return isReportingQuorumLoss()
                    ? stored.notifications().values().stream()
                            .filter(Notification::isDelivered)
                            .toList()
                    : List.of();
        }
        Map<String, Duration> stillUnstored = new HashMap<>();
        List<Notification> notifications = new ArrayList<>();
        leaderState.notifications().forEach((key, notification) -> {
            if (notification.isDelivered() || stored.find(key).equals(Optional.of(notification))) {
                notifications.add(notification);
            } else {
                Duration since = unstoredSince.getOrDefault(key, now);
                stillUnstored.put(key, since);
                if (now.minus(since).compareTo(MAX_STORE_WAIT) >= 0) {
                    notifications.add(notification);
                }
            }
        });
        unstoredSince = stillUnstored;
        return notifications;
    }

    public void onDelivered(Delivery delivery, Duration now) {
        schedule(delivery.receiver()).onDelivered(now);
        for (Notification notification : delivery.notifications()) {
            quorumState = markDelivered(quorumState, notification);
            leaderState = markDelivered(leaderState, notification);
        }
    }

    /** Has no effect if the status or severity changed while the notification was being sent. */
    private static AlertState markDelivered(AlertState state, Notification sent) {
        return state.find(sent.key())
                .filter(current -> current.status() == sent.status()
                        && current.alert().severity() == sent.alert().severity())
                .map(current -> current.isFiring() ? state.with(current.delivered()) : state.without(current.key()))
                .orElse(state);
    }

    /** @param retryAfter the wait that the receiver asked for; zero if it asked for none */
    public void onFailed(Delivery delivery, String reason, Duration retryAfter, Duration now, Instant wallTime) {
        schedule(delivery.receiver()).onFailed(delivery, reason, retryAfter, now, wallTime);
    }

    /** Whether this node has opened an alert for the loss of quorum, and not yet closed it. */
    public boolean isReportingQuorumLoss() {
        return quorumState.notifications().values().stream().anyMatch(Notification::isFiring);
    }

    public List<ReceiverStatus> statuses() {
        return receivers.stream()
                .map(receiver -> schedule(receiver).status(receiver))
                .toList();
    }

    /** The number of notifications that this node has dropped because a receiver's backlog was full. */
    public long droppedCount() {
        return droppedCount;
    }

    private DeliverySchedule schedule(Receiver receiver) {
        return schedules.computeIfAbsent(receiver.name(), name -> new DeliverySchedule());
    }
}
