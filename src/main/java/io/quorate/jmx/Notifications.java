package io.quorate.jmx;

import io.quorate.control.observe.readmodel.FleetEvent;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.v2.DiagnosisLabel;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.MBeanNotificationInfo;
import javax.management.Notification;
import javax.management.NotificationBroadcasterSupport;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeDataSupport;
import javax.management.openmbean.CompositeType;
import javax.management.openmbean.OpenDataException;
import javax.management.openmbean.OpenType;
import javax.management.openmbean.SimpleType;

/** Turns fleet events into notifications, with the details as composite data. */
final class Notifications extends NotificationBroadcasterSupport {

    private static final String DETECTION = "quorate.detection";
    private static final String RECOVERY_STARTED = "quorate.recovery.started";
    private static final String RECOVERY_ENDED = "quorate.recovery.ended";
    private static final String LEADER_CHANGED = "quorate.leader.changed";

    private final AtomicLong sequence = new AtomicLong();

    Notifications() {
        super(new MBeanNotificationInfo(
                new String[] {DETECTION, RECOVERY_STARTED, RECOVERY_ENDED, LEADER_CHANGED},
                Notification.class.getName(),
                "Detections, recoveries and leader changes"));
    }

    void publish(ObjectName source, FleetEvent event) throws OpenDataException {
        if (event instanceof FleetEvent.FailureDetected detected) {
            FailureSummary failure = detected.detection().failure();
            send(source, DETECTION, "Detected " + describe(failure), details(failure));
        } else if (event instanceof FleetEvent.RecoveryStarted started) {
            sendRecoveryNotification(source, RECOVERY_STARTED, started.recovery());
        } else if (event instanceof FleetEvent.RecoveryEnded ended) {
            sendRecoveryNotification(source, RECOVERY_ENDED, ended.recovery());
        } else if (event instanceof FleetEvent.LeadershipChanged changed) {
            Optional<String> leader = changed.leadership().leader();
            send(source, LEADER_CHANGED, "Leader: " + leader.orElse("none"), Map.of("leader", leader.orElse("")));
        }
    }

    private void sendRecoveryNotification(ObjectName source, String type, RecoveryRecord recovery)
            throws OpenDataException {
        Map<String, String> details = new TreeMap<>(details(recovery.failure()));
        details.put("uid", recovery.uid());
        details.put("state", ClusterBean.state(recovery));
        details.put("successor", recovery.successor().map(Object::toString).orElse(""));
        details.put("cost", ClusterBean.cost(recovery).orElse(""));
        String cause = recovery.isPlanned()
                ? describe(DiagnosisLabel.of(recovery), recovery.failure())
                : describe(recovery.failure());
        String verdict = recovery.costOfReplacement()
                .map(cost -> cost.verdict().label() + ". ")
                .orElse("");
        send(source, type, verdict + "Recovery " + ClusterBean.state(recovery) + ": " + cause, details);
    }

    private static String describe(FailureSummary failure) {
        return describe(failure.analysis(), failure);
    }

    private static String describe(String cause, FailureSummary failure) {
        return cause + " on " + failure.key() + " in cluster " + failure.clusterAlias();
    }

    private static Map<String, String> details(FailureSummary failure) {
        return Map.of(
                "cluster", failure.clusterAlias(), "server", failure.key().toString(), "code", failure.analysis());
    }

    private void send(ObjectName source, String type, String message, Map<String, String> details)
            throws OpenDataException {
        String[] names = details.keySet().toArray(String[]::new);
        OpenType<?>[] types = new OpenType<?>[names.length];
        Arrays.fill(types, SimpleType.STRING);
        Notification notification = new Notification(type, source, sequence.incrementAndGet(), message);
        notification.setUserData(new CompositeDataSupport(new CompositeType(type, type, names, names, types), details));
        sendNotification(notification);
    }
}
