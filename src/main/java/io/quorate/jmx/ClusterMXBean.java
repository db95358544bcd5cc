package io.quorate.jmx;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The MXBean {@code io.quorate:type=Cluster,name=ALIAS}. Unknown values are null. */
public interface ClusterMXBean {

    /** One MySQL server. {@code leftBehind} is true for a former primary or lost replica that has not rejoined yet. */
    record ServerRow(
            String server,
            @Nullable String source,
            String dataCenter,
            boolean reachable,
            @Nullable Boolean readOnly,
            boolean replicating,
            @Nullable Long lagSeconds,
            boolean downtimed,
            boolean leftBehind) {}

    /** One current diagnosis. */
    record DiagnosisRow(String server, String code, String description) {}

    /** Whether the cluster could fail over. */
    record ReadinessRow(
            String state,
            String reason,
            @Nullable String remedy,
            @Nullable String successor) {}

    /**
     * One recovery, whose state is {@code running}, {@code succeeded} or {@code failed}. Once it has ended, its cost is
     * "nothing_lost", "possibly_lost" or "lost".
     */
    record RecoveryRow(
            String uid,
            String code,
            String server,
            String startedAt,
            String state,
            @Nullable String cost,
            @Nullable String successor,
            boolean acknowledged) {}

    @Nullable
    String getPrimary();

    String getHealth();

    /** The worst severity of the findings: {@code ok}, {@code info}, {@code warning} or {@code critical}. */
    String getSeverity();

    List<FindingRow> getFindings();

    int getServerCount();

    @Nullable
    Long getMaxLagSeconds();

    @Nullable
    ReadinessRow getReadiness();

    List<ServerRow> getServers();

    List<DiagnosisRow> getDiagnoses();

    List<RecoveryRow> getRecoveries();

    void acknowledgeRecoveries(String comment);
}
