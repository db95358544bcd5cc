package io.quorate.health.metrics;

import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ErrantServers;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.WallTime;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.service.api.v2.ReadinessDocument.ReadinessSummary;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sets the gauges of each cluster, labelled with the cluster's alias. */
final class ClusterGauges {

    private final Gauges gauges;
    private final MetricsSettings settings;

    ClusterGauges(Gauges gauges, MetricsSettings settings) {
        this.gauges = gauges;
        this.settings = settings;
    }

    void update(FleetView view, Map<String, ReadinessSummary> readiness, Instant now) {
        List<ClusterView> clusters = ClusterMetrics.clusters(view);
        Map<String, List<RecoveryRecord>> recoveries = ClusterMetrics.recoveriesByCluster(view);
        Map<String, List<Member>> leftBehind = ClusterMetrics.leftBehindServersByCluster(view);
        gauges.set("clusters", "Known clusters.", clusters.size());
        gauges.set("servers", "Known servers.", view.serverKeys().size());
        for (ClusterView cluster : clusters) {
            String[] labels = {"cluster", cluster.alias()};
            List<Member> leftBehindServers = leftBehind.getOrDefault(cluster.name(), List.of());
            setServerSummaryGauges(cluster, leftBehindServers, now, labels);
            setDiagnosisGauges(cluster);
            ErrantServers.of(view, cluster, leftBehindServers)
                    .forEach((server, errant) -> gauges.set(
                            "server.errant.transactions",
                            "Transactions that exist only on this server. A lower bound on MariaDB.",
                            UnreplicatedTransactions.minimumCount(errant),
                            "cluster",
                            cluster.alias(),
                            "server",
                            server.toString()));
            setRecoveryGauges(recoveries.getOrDefault(cluster.name(), List.of()), labels);
            Optional.ofNullable(readiness.get(cluster.alias()))
                    .ifPresent(summary -> setReadinessGauges(summary, labels));
            if (settings.exportsPerServerSeries()) {
                Stream.concat(cluster.topology().members().stream(), leftBehindServers.stream())
                        .forEach(member -> setPerServerGauges(
                                member,
                                "cluster",
                                cluster.alias(),
                                "server",
                                member.key().toString()));
            }
        }
    }

    private void setServerSummaryGauges(ClusterView cluster, List<Member> leftBehind, Instant now, String... labels) {
        Optional<Member> primary = cluster.topology().primary();
        gauges.setBoolean(
                "cluster.primary.up",
                "Whether the primary answered its last probe.",
                primary.filter(Member::isLastCheckValid).isPresent(),
                labels);
        Stream.concat(
                        cluster.topology().members().stream().map(member -> state(member, now)),
                        leftBehind.stream().map(member -> "left_behind"))
                .collect(Collectors.groupingBy(state -> state, Collectors.counting()))
                .forEach((state, count) -> gauges.set(
                        "cluster.servers", "Servers by state.", count, "cluster", cluster.alias(), "state", state));
        new ClusterMetrics(cluster)
                .maxLagSeconds(now)
                .ifPresent(lag -> gauges.set(
                        "cluster.replication.lag.seconds",
                        "Highest replication lag, excluding configured delays.",
                        lag,
                        labels));
    }

    private static String state(Member member, Instant now) {
        if (member.isDowntimedAt(now)) {
            return "downtimed";
        }
        if (!member.isLastCheckValid()) {
            return "unreachable";
        }
        return (member.isReplica() && !member.isReplicating()) ? "not_replicating" : "ok";
    }

    private void setDiagnosisGauges(ClusterView cluster) {
        cluster.diagnoses().stream()
                .filter(diagnosis -> !diagnosis.isIgnored()
                        && !diagnosis.isSuppressedByDowntime()
                        && diagnosis.code() != DiagnosisCode.NO_PROBLEM)
                .collect(Collectors.groupingBy(Diagnosis::code, Collectors.counting()))
                .forEach((code, count) -> gauges.set(
                        "cluster.diagnoses",
                        "Servers with this analysis code.",
                        count,
                        "cluster",
                        cluster.alias(),
                        "code",
                        code.apiName(),
                        "severity",
                        Samples.label(code.severity())));
    }

    private void setReadinessGauges(ReadinessSummary summary, String... labels) {
        if (summary.state() != Readiness.State.LEFT_ALONE) {
            gauges.setBoolean(
                    "cluster.ready",
                    "Whether the cluster could fail over.",
                    summary.state() == Readiness.State.READY,
                    labels);
            gauges.set(
                    "cluster.readiness.warnings",
                    "Warnings of the readiness check.",
                    summary.warnings().size(),
                    labels);
        }
    }

    private void setRecoveryGauges(List<RecoveryRecord> recoveries, String... labels) {
        List<RecoveryRecord> endedRecoveries =
                recoveries.stream().filter(recovery -> !recovery.isRunning()).toList();
        if (!recoveries.isEmpty()) {
            gauges.set(
                    "cluster.running.recoveries",
                    "Recoveries in progress.",
                    recoveries.size() - endedRecoveries.size(),
                    labels);
        }
        if (!endedRecoveries.isEmpty()) {
            RecoveryRecord lastRecovery = endedRecoveries.get(endedRecoveries.size() - 1);
            gauges.set(
                    "cluster.unacknowledged.recoveries",
                    "Finished recoveries that have not been acknowledged, except successful planned takeovers.",
                    endedRecoveries.stream()
                            .filter(RecoveryRecord::needsAcknowledgement)
                            .count(),
                    labels);
            gauges.setBoolean(
                    "cluster.last.recovery.success",
                    "Whether the last recovery succeeded.",
                    ClusterMetrics.hasSucceeded(lastRecovery),
                    labels);
            gauges.set(
                    "cluster.last.recovery.timestamp.seconds",
                    "When the last recovery ended.",
                    WallTime.of(lastRecovery.ended().orElseThrow()).getEpochSecond(),
                    labels);
        }
    }

    private void setPerServerGauges(Member member, String... labels) {
        gauges.setBoolean(
                "server.up", "Whether the server answered its last probe.", member.isLastCheckValid(), labels);
        if (member.isLastCheckValid()) {
            gauges.setBoolean(
                    "server.read.only",
                    "The value of read_only.",
                    member.instance().orElseThrow().isReadOnly(),
                    labels);
            if (member.isReplica()) {
                gauges.setBoolean(
                        "server.replicating",
                        "Whether both replication threads are running.",
                        member.isReplicating(),
                        labels);
            }
        }
        ClusterMetrics.lagSeconds(member)
                .ifPresent(lag -> gauges.set(
                        "server.replication.lag.seconds", "Lag, including a configured delay.", lag, labels));
    }
}
