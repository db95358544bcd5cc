package io.quorate.health.timeline;

import io.quorate.consensus.statemachine.AuditHistory;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.HostMatch;
import io.quorate.control.observe.readmodel.NameLookup;
import io.quorate.health.timeline.Timeline.Item;
import io.quorate.model.AuditRecord;
import io.quorate.model.DetectionRecord;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.TimelineEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Turns the audit records, detections and recoveries of one view of the fleet into entries, each with its cluster. */
final class TimelineBuilder {

    /** A request that starts a recovery is audited after the recovery's last hook, which may take this long. */
    private static final Duration MAX_AUDIT_DELAY = Duration.ofMinutes(10);

    private static final Pattern SERVER_NAME = Pattern.compile("\\S+:\\d{1,5}");

    private final FleetView view;
    private final int defaultPort;
    private final RecoveryHistory history;
    private final ClusterLocator clusters;
    private final List<Item> items = new ArrayList<>();
    private final Map<String, RequestSender> sendersByRecoveryUid = new HashMap<>();
    private final Map<String, Optional<InstanceKey>> serversByName = new HashMap<>();

    /** @param defaultPort the port of a server that a request named without one */
    TimelineBuilder(FleetView view, int defaultPort) {
        this.view = view;
        this.defaultPort = defaultPort;
        this.history = view.state().recoveries();
        this.clusters = new ClusterLocator(view);
    }

    /** Call once. */
    Timeline build() {
        view.state().audits().records().forEach(this::addAudit);
        history.detections().forEach(this::addDetection);
        history.recoveries().forEach(this::addRecovery);
        return new Timeline(items, history);
    }

    /**
     * Updates a timeline of which only the audit records have changed. Call once, instead of {@link #build}.
     *
     * @return empty if a change affects the entry of a recovery, or the records did not just grow and lose their oldest
     */
    Optional<Timeline> update(Timeline timeline, AuditHistory oldAudits) {
        List<AuditRecord> before = oldAudits.records();
        List<AuditRecord> after = view.state().audits().records();
        long addedCount = view.state().audits().nextId() - oldAudits.nextId();
        if (addedCount < 0 || addedCount >= after.size() || after.size() - addedCount > before.size()) {
            return Optional.empty();
        }
        int keptCount = after.size() - (int) addedCount;
        int droppedCount = before.size() - keptCount;
        if (!after.get(0).equals(before.get(droppedCount))
                || !after.get(keptCount - 1).equals(before.get(before.size() - 1))) {
            return Optional.empty();
        }
        // A dropped record may have named the user who started a recovery.
        before.subList(0, droppedCount).forEach(this::addAudit);
        items.clear();
        after.subList(keptCount, after.size()).forEach(this::addAudit);
        return sendersByRecoveryUid.isEmpty()
                ? Optional.of(timeline.withAudits(items, after.get(0).id()))
                : Optional.empty();
    }

    /** See {@link ClusterLocator#dependsOnProbes}. */
    boolean dependsOnProbes() {
        return clusters.dependsOnProbes();
    }

    private void addAudit(AuditRecord record) {
        AuditedRequest request = AuditedRequest.of(record);
        RequestSender sender = RequestSender.parse(record.requestedBy());
        Optional<RecoveryRecord> namedRecovery = request.argument("uid").flatMap(history::byUidOrNumber);
        List<InstanceKey> servers = servers(request, namedRecovery);
        Optional<InstanceKey> server = servers.stream().findFirst();
        Optional<ClusterView> cluster = namedRecovery
                .flatMap(this::clusterOf)
                .or(() -> request.argument("cluster")
                        .flatMap(name -> clusters.byAlias(name)
                                .or(() -> server(name).flatMap(key -> clusters.ofServer(key, record.at())))))
                .or(() -> server.flatMap(key -> clusters.ofServer(key, record.at())));
        Optional<RecoveryRecord> startedRecovery = recoveryStartedBy(request, server, cluster);
        if (startedRecovery.isPresent()) {
            sendersByRecoveryUid.put(startedRecovery.get().uid(), sender);
            return;
        }
        TimelineEntry entry = new TimelineEntry(
                record.id(),
                record.at(),
                TimelineEntry.Kind.AUDIT,
                cluster.map(ClusterView::alias).or(() -> request.argument("cluster")),
                server,
                Set.copyOf(servers),
                sender.user(),
                sender.origin(),
                new AuditSummary(request, namedRecovery).text(),
                request.isFailure(),
                namedRecovery.map(RecoveryRecord::uid));
        items.add(new Item(entry, cluster.map(ClusterView::name), request.isFleetWide()));
    }

    /** The servers that the request names, with the changed server first. */
    private List<InstanceKey> servers(AuditedRequest request, Optional<RecoveryRecord> namedRecovery) {
        List<InstanceKey> servers = new ArrayList<>();
        request.argument("discovered")
                .or(() -> request.argument("instance"))
                .flatMap(this::server)
                .or(() -> request.record().key())
                .ifPresent(servers::add);
        namedRecovery.ifPresent(recovery -> servers.add(recovery.failure().key()));
        request.argument("operation").stream()
                .flatMap(operation -> SERVER_NAME.matcher(operation).results())
                .map(MatchResult::group)
                .forEach(name -> InstanceKey.parse(name).ifPresent(servers::add));
        request.argument("target").flatMap(this::server).ifPresent(servers::add);
        return servers;
    }

    /** API v2 records a server as the caller wrote it, which may be only a part of the host name. */
    private Optional<InstanceKey> server(String name) {
        return serversByName.computeIfAbsent(
                name,
                text -> InstanceKey.parse(text, defaultPort)
                        .map(key -> history.involving(key).isEmpty()
                                ? NameLookup.resolveInstance(view, key, HostMatch.SUBSTRING)
                                : key));
    }

    /**
     * The recovery that a request for a takeover, failover or recovery ran. The two are shown as one entry.
     * A failed request without a promotion keeps its own entry, because it may have been refused while another user's recovery ran.
     */
    private Optional<RecoveryRecord> recoveryStartedBy(
            AuditedRequest request, Optional<InstanceKey> server, Optional<ClusterView> cluster) {
        boolean isManualRecovery = request.is(AuditAction.RECOVER);
        boolean isTakeover = request.is(AuditAction.TAKE_OVER);
        boolean mayBeRefused =
                request.isFailure() && request.argument("promoted").isEmpty();
        if (mayBeRefused || !(isManualRecovery || isTakeover || request.is(AuditAction.FORCE_FAILOVER))) {
            return Optional.empty();
        }
        return history.recoveries().stream()
                .filter(recovery -> recovery.successor().isPresent() && endedShortlyBefore(recovery, request.record()))
                .filter(recovery -> isManualRecovery
                        ? server.equals(Optional.of(recovery.failure().key()))
                        : recovery.requestedKindLabel().isPresent()
                                && recovery.isPlanned() == isTakeover
                                && cluster.isPresent()
                                && clusterOf(recovery).equals(cluster))
                .reduce((earlier, later) -> later)
                .filter(recovery -> !sendersByRecoveryUid.containsKey(recovery.uid()));
    }

    private static boolean endedShortlyBefore(RecoveryRecord recovery, AuditRecord audit) {
        return recovery.ended()
                .map(end -> Duration.between(end, audit.at()))
                .filter(delay -> !delay.isNegative() && delay.compareTo(MAX_AUDIT_DELAY) <= 0)
                .isPresent();
    }

    /** A forced failover also records a detection, although no failure was detected. That detection is left out. */
    private void addDetection(DetectionRecord detection) {
        if (detection.failure().trigger() != FailureSummary.Trigger.DIAGNOSIS) {
            return;
        }
        Optional<ClusterView> cluster = clusters.ofFailure(detection.failure(), detection.startedAt());
        TimelineEntry entry = new TimelineEntry(
                detection.id(),
                detection.startedAt(),
                TimelineEntry.Kind.DETECTION,
                Optional.of(cluster.map(ClusterView::alias)
                        .orElse(detection.failure().clusterAlias())),
                Optional.of(detection.failure().key()),
                Set.of(),
                Optional.empty(),
                Optional.empty(),
                RecoverySummary.ofDetection(detection.failure()),
                true,
                detection.recoveryUid());
        items.add(new Item(entry, cluster.map(ClusterView::name), false));
    }

    private void addRecovery(RecoveryRecord recovery) {
        Optional<ClusterView> cluster = clusterOf(recovery);
        RequestSender sender = sendersByRecoveryUid.getOrDefault(recovery.uid(), RequestSender.NONE);
        Set<InstanceKey> otherServers = new HashSet<>();
        recovery.result().ifPresent(result -> {
            otherServers.addAll(result.participants());
            otherServers.addAll(result.lostReplicas());
            result.successor().ifPresent(otherServers::add);
        });
        TimelineEntry entry = new TimelineEntry(
                recovery.id(),
                recovery.startedAt(),
                recovery.isPlanned() ? TimelineEntry.Kind.TAKEOVER : TimelineEntry.Kind.RECOVERY,
                Optional.of(cluster.map(ClusterView::alias)
                        .orElse(recovery.failure().clusterAlias())),
                Optional.of(recovery.failure().key()),
                otherServers,
                sender.user(),
                sender.origin(),
                RecoverySummary.of(recovery),
                recovery.result().filter(result -> !result.isSuccessful()).isPresent(),
                Optional.of(recovery.uid()));
        items.add(new Item(entry, cluster.map(ClusterView::name), false));
    }

    private Optional<ClusterView> clusterOf(RecoveryRecord recovery) {
        return clusters.ofFailure(recovery.failure(), recovery.startedAt());
    }
}
