package io.quorate.config.hooks;

import java.util.Arrays;
import java.util.Optional;

/** The points at which hooks run. Each has its own list in the configuration, under {@link #key()}. */
public enum HookPoint {
    ON_FAILURE_DETECTION("OnFailureDetectionProcesses", true),
    /** Runs in a planned takeover, before the old primary becomes read-only. */
    PRE_GRACEFUL_TAKEOVER("PreGracefulTakeoverProcesses", true),
    PRE_FAILOVER("PreFailoverProcesses", true),
    /** Runs when the successor of a dead primary has been chosen, just before the successor's replication is reset. */
    FENCING("FencingProcesses", true),
    /** Runs after a replica and its source swap roles, and receives only those two servers; see {@code RoleSwap}. */
    POST_TAKE_PRIMARY("PostTakeMasterProcesses", false),
    POST_PRIMARY_FAILOVER("PostMasterFailoverProcesses", false),
    POST_INTERMEDIATE_FAILOVER("PostIntermediateMasterFailoverProcesses", false),
    /** After every recovery with a successor. */
    POST_FAILOVER("PostFailoverProcesses", false),
    /** After every recovery without a successor. */
    POST_UNSUCCESSFUL_FAILOVER("PostUnsuccessfulFailoverProcesses", false),
    POST_GRACEFUL_TAKEOVER("PostGracefulTakeoverProcesses", false),
    /** Replaces the data of a server that has no clone plugin; see {@code DataCopy}. */
    COPY("CopyProcesses", true),
    /** Restarts or upgrades one server in a rolling restart; see {@code ServerRestart}. */
    RESTART("RestartProcesses", true);

    private final String key;
    private final boolean canVeto;

    HookPoint(String key, boolean canVeto) {
        this.key = key;
        this.canVeto = canVeto;
    }

    public static Optional<HookPoint> ofKey(String key) {
        return Arrays.stream(values()).filter(point -> point.key.equals(key)).findFirst();
    }

    /** The key of the list in the configuration file. */
    public String key() {
        return key;
    }

    /**
     * Whether a failed hook at this point by default cancels the pending action and the remaining hooks. If false, the
     * remaining hooks still run.
     */
    public boolean canVeto() {
        return canVeto;
    }

    /** What {@code HookRunner} does after a failing hook. */
    public AfterFailure afterFailure() {
        return canVeto ? AfterFailure.STOP : AfterFailure.CONTINUE;
    }

    public boolean isRoleSwap() {
        return this == POST_TAKE_PRIMARY;
    }

    /** What to do with the remaining hooks of a list when one has failed. */
    public enum AfterFailure {
        STOP,
        CONTINUE
    }
}
