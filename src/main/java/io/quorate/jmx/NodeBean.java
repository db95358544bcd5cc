package io.quorate.jmx;

import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.Finding;
import io.quorate.service.port.FindingQueries;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Exposes this node's status from the read model, and its operations, over JMX. */
record NodeBean(ReadModel model, FindingQueries findings, JmxOperations operations) implements NodeMXBean {

    @Override
    public String getHostname() {
        return model.node().hostname();
    }

    @Override
    public String getVersion() {
        return model.node().version();
    }

    @Override
    public String getStartedAt() {
        return model.node().startedAt().toString();
    }

    @Override
    public boolean isHealthy() {
        return model.node().isHealthy();
    }

    @Override
    public @Nullable String getProblem() {
        return model.node().problem().orElse(null);
    }

    @Override
    public String getSeverity() {
        return findings.report().severity().apiName();
    }

    @Override
    public List<FindingRow> getFindings() {
        return FindingRow.listOf(
                findings.report().all().stream().sorted(Finding.WORST_FIRST).toList());
    }

    @Override
    public boolean isLeader() {
        return model.leadership().isLeader();
    }

    @Override
    public @Nullable String getLeaderName() {
        return model.leadership().leader().orElse(null);
    }

    @Override
    public boolean isRecoveriesEnabled() {
        return !model.state().recoveries().areRecoveriesDisabled();
    }

    @Override
    public int getClusterCount() {
        return ClusterMetrics.clusters(model.view()).size();
    }

    @Override
    public int getServerCount() {
        return model.view().serverKeys().size();
    }

    @Override
    public long getProbeCount() {
        return model.probes().attempts();
    }

    @Override
    public long getFailedProbeCount() {
        return model.probes().failures();
    }

    @Override
    public long getRunningRecoveryCount() {
        return model.state().recoveries().recoveries().stream()
                .filter(RecoveryRecord::isRunning)
                .count();
    }

    @Override
    public void enableRecoveries() {
        operations.setRecoveriesEnabled(true);
    }

    @Override
    public void disableRecoveries() {
        operations.setRecoveriesEnabled(false);
    }

    @Override
    public void acknowledgeRecovery(String uid, String comment) {
        operations.acknowledgeRecovery(uid, comment);
    }

    @Override
    public String beginDowntime(String server, String reason, int minutes) {
        return operations.beginDowntime(server, reason, minutes);
    }

    @Override
    public void endDowntime(String server) {
        operations.endDowntime(server);
    }
}
