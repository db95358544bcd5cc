package io.quorate.jmx;

import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Thresholds;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.service.api.v2.ReadinessDocument;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The MXBean of one cluster. It looks the cluster up by alias at each call, because a failover changes the cluster's
 * name but not its alias.
 */
record ClusterBean(String alias, Ports ports, Supplier<Thresholds> thresholds, JmxOperations operations)
        implements ClusterMXBean {

    private ClusterView cluster() {
        FleetView view = ports.readModel().view();
        return view.clusterByAlias(alias)
                .or(() -> view.cluster(alias))
                .orElseThrow(() -> new IllegalStateException("Cluster " + alias + " was renamed or forgotten"));
    }

    @Override
    public @Nullable String getPrimary() {
        return cluster()
                .topology()
                .primary()
                .map(primary -> primary.key().toString())
                .orElse(null);
    }

    @Override
    public String getHealth() {
        return severity().health();
    }

    @Override
    public String getSeverity() {
        return severity().apiName();
    }

    private FindingSeverity severity() {
        return FindingSeverity.worstOf(ports.findings().ofCluster(cluster()));
    }

    @Override
    public List<FindingRow> getFindings() {
        return FindingRow.listOf(ports.findings().ofCluster(cluster()));
    }

    @Override
    public int getServerCount() {
        return getServers().size();
    }

    @Override
    public @Nullable Long getMaxLagSeconds() {
        return new ClusterMetrics(cluster())
                .maxLagSeconds(ports.clock().instant())
                .orElse(null);
    }

    @Override
    public @Nullable ReadinessRow getReadiness() {
        return ports.recovery()
                .readinessQueries()
                .readiness(cluster())
                .map(ReadinessDocument::summary)
                .map(summary -> new ReadinessRow(
                        summary.state().name().toLowerCase(Locale.ROOT),
                        summary.description(),
                        summary.remedy().orElse(null),
                        summary.successor().orElse(null)))
                .orElse(null);
    }

    @Override
    public List<ServerRow> getServers() {
        ClusterView cluster = cluster();
        List<Member> leftBehindMembers = ClusterMetrics.leftBehindServersByCluster(
                        ports.readModel().view())
                .getOrDefault(cluster.name(), List.of());
        return Stream.concat(
                        cluster.topology().members().stream().map(member -> server(member, false)),
                        leftBehindMembers.stream().map(member -> server(member, true)))
                .toList();
    }

    @Override
    public List<DiagnosisRow> getDiagnoses() {
        return cluster().diagnoses().stream()
                .filter(diagnosis -> !diagnosis.isIgnored() && diagnosis.code() != DiagnosisCode.NO_PROBLEM)
                .map(diagnosis -> new DiagnosisRow(
                        diagnosis.key().toString(), diagnosis.code().apiName(), diagnosis.description()))
                .toList();
    }

    @Override
    public List<RecoveryRow> getRecoveries() {
        return ClusterMetrics.recoveriesByCluster(ports.readModel().view())
                .getOrDefault(cluster().name(), List.of())
                .stream()
                .map(ClusterBean::recovery)
                .toList();
    }

    @Override
    public void acknowledgeRecoveries(String comment) {
        operations.acknowledgeCluster(alias, comment);
    }

    private ServerRow server(Member member, boolean isLeftBehind) {
        return new ServerRow(
                member.key().toString(),
                member.observation().upstream().map(Object::toString).orElse(null),
                member.location().dataCenter(),
                member.isLastCheckValid(),
                member.instance().map(Instance::isReadOnly).orElse(null),
                member.isLastCheckValid() && member.isReplicating(),
                ClusterMetrics.lagSeconds(member).orElse(null),
                member.isDowntimedAt(ports.clock().instant()),
                isLeftBehind);
    }

    private static RecoveryRow recovery(RecoveryRecord recovery) {
        return new RecoveryRow(
                recovery.uid(),
                recovery.failure().analysis(),
                recovery.failure().key().toString(),
                recovery.startedAt().toString(),
                state(recovery),
                cost(recovery).orElse(null),
                recovery.reportedSuccessor().map(Object::toString).orElse(null),
                recovery.acknowledgement().isPresent());
    }

    static Optional<String> cost(RecoveryRecord recovery) {
        return recovery.cost().map(cost -> cost.verdict().name().toLowerCase(Locale.ROOT));
    }

    static String state(RecoveryRecord recovery) {
        return recovery.result()
                .map(result -> result.isSuccessful() ? "succeeded" : "failed")
                .orElse("running");
    }
}
