package io.quorate.jmx;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The MXBean {@code io.quorate:type=Node}. It emits notifications for detections, recoveries and leader changes. */
public interface NodeMXBean {
    String getHostname();

    String getVersion();

    String getStartedAt();

    boolean isHealthy();

    /** Why the node is unhealthy. */
    @Nullable
    String getProblem();

    /** The worst severity of the findings: {@code ok}, {@code info}, {@code warning} or {@code critical}. */
    String getSeverity();

    /** The findings of the service and of all clusters, worst first. */
    List<FindingRow> getFindings();

    boolean isLeader();

    @Nullable
    String getLeaderName();

    boolean isRecoveriesEnabled();

    int getClusterCount();

    int getServerCount();

    long getProbeCount();

    long getFailedProbeCount();

    long getRunningRecoveryCount();

    void enableRecoveries();

    void disableRecoveries();

    void acknowledgeRecovery(String uid, String comment);

    /** Returns a warning if Quorate does not monitor the server, and otherwise an empty string. */
    String beginDowntime(String server, String reason, int minutes);

    void endDowntime(String server);
}
