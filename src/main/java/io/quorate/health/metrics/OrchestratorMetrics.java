package io.quorate.health.metrics;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The metrics under orchestrator's names. Not thread-safe. */
final class OrchestratorMetrics {

    /** The metrics that are gauges. All other metrics are counters. */
    static final Set<String> GAUGES = Set.of(
            "discoveries.queue_length",
            "discoveries.dead_instances_queue_length",
            "discoveries.recent_count",
            "elect.is_elected",
            "health.is_healthy",
            "raft.is_healthy",
            "raft.is_leader",
            "recover.pending");

    /**
     * These measure orchestrator's probe queues and backend tables. Quorate has neither, but collectors expect the
     * names.
     */
    private static final List<String> ALWAYS_ZERO = List.of(
            "discoveries.queue_length",
            "discoveries.dead_instances_queue_length",
            "instance.read",
            "instance.write",
            "instance_tls.read",
            "instance_tls.write",
            "instance_tls.read_cache",
            "instance_tls.write_cache",
            "resolve.write_resolved",
            "resolve.write_unresolved",
            "resolve.read_resolved",
            "resolve.read_unresolved",
            "resolve.read_resolved_all");

    /** orchestrator counts a planned takeover as the recovery of a dead primary. */
    private static final Map<RecoveryKind, String> RECOVERY_METRIC_PREFIXES = Map.of(
            RecoveryKind.PRIMARY,
            "recover.dead_master",
            RecoveryKind.TAKEOVER,
            "recover.dead_master",
            RecoveryKind.CO_PRIMARY,
            "recover.dead_co_master",
            RecoveryKind.INTERMEDIATE_SOURCE,
            "recover.dead_intermediate_master",
            RecoveryKind.GROUP_MEMBER,
            "recover.dead_replication_group_member");

    private final Ports ports;
    private final EventMeters events;
    private final Supplier<Duration> pollPeriod;
    private Set<AnalysisChangelog.Entry> countedChanges = Set.of();
    private long analysisChanges;

    OrchestratorMetrics(Ports ports, EventMeters events, Supplier<Duration> pollPeriod) {
        this.ports = ports;
        this.events = events;
        this.pollPeriod = pollPeriod;
    }

    Map<String, Long> read() {
        FleetView view = ports.readModel().view();
        Map<String, Long> values = new TreeMap<>();
        ALWAYS_ZERO.forEach(name -> values.put(name, 0L));
        addProbeMetrics(values, view);
        addAnalysisMetrics(values, view);
        addNodeMetrics(values, view.state());
        RECOVERY_METRIC_PREFIXES.forEach((kind, name) -> {
            String type = Samples.label(kind);
            values.merge(name + ".start", events.count(EventMeter.RECOVERY_START, type), Long::sum);
            values.merge(
                    name + ".success", events.count(EventMeter.RECOVERY, type, Samples.resultLabel(true)), Long::sum);
            values.merge(
                    name + ".fail", events.count(EventMeter.RECOVERY, type, Samples.resultLabel(false)), Long::sum);
        });
        return values;
    }

    private void addProbeMetrics(Map<String, Long> values, FleetView view) {
        Instant now = ports.clock().instant();
        List<Observation> servers = view.clusters().stream()
                .flatMap(cluster -> cluster.topology().members().stream())
                .map(Member::observation)
                .filter(Observation::isHomeCluster)
                .toList();
        values.put("discoveries.attempt", ports.readModel().probes().attempts());
        values.put("discoveries.fail", ports.readModel().probes().failures());
        values.put("discoveries.instance_poll_seconds_exceeded", events.count(EventMeter.SLOW_PROBE));
        values.put(
                "discoveries.recent_count",
                servers.stream()
                        .filter(server -> server.isCheckedWithin(pollPeriod.get(), now))
                        .count());
        values.put(
                "discoveries.dead_instances",
                servers.stream().filter(server -> server.failure().isPresent()).count());
        values.put("instance.read_topology", ports.readModel().probes().attempts());
        values.put(
                "instance.access_denied",
                events.count(EventMeter.PROBE, Samples.label(ProbeFailure.Kind.ACCESS_DENIED)));
    }

    private void addAnalysisMetrics(Map<String, Long> values, FleetView view) {
        Set<AnalysisChangelog.Entry> entries = view.clusters().stream()
                .flatMap(cluster -> cluster.changelog().entries().stream())
                .collect(Collectors.toSet());
        analysisChanges += entries.stream()
                .filter(entry -> !countedChanges.contains(entry))
                .count();
        countedChanges = entries;
        values.put("analysis.change.write", analysisChanges);
        values.put("analysis.change.write.attempt", analysisChanges);
    }

    private void addNodeMetrics(Map<String, Long> values, ReplicatedState state) {
        boolean isLeader = ports.readModel().leadership().isLeader();
        values.put("audit.write", state.audits().nextId() - 1);
        values.put(
                "recover.pending",
                state.recoveries().recoveries().stream()
                        .filter(RecoveryRecord::isRunning)
                        .count());
        values.put("elect.is_elected", toZeroOrOne(isLeader));
        values.put("health.is_healthy", toZeroOrOne(ports.readModel().node().isHealthy()));
        values.put(
                "raft.is_healthy",
                toZeroOrOne(ports.localMember()
                        .filter(LocalMember::isRaft)
                        .flatMap(localMember ->
                                localMember.nodeCluster().status().leader())
                        .isPresent()));
        values.put(
                "raft.is_leader",
                toZeroOrOne(isLeader
                        && ports.localMember().filter(LocalMember::isRaft).isPresent()));
    }

    private static long toZeroOrOne(boolean value) {
        return value ? 1 : 0;
    }
}
