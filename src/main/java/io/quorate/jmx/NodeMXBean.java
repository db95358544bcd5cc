package io.quorate.jmx;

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

    void beginDowntime(String server, String reason, int minutes);

    void endDowntime(String server);
}
