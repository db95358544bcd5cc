package io.quorate.model;

/** The kind of failure that a recovery handles. The API name is orchestrator's term, or empty if there is none. */
public enum RecoveryKind {
    PRIMARY("MasterRecovery"),
    /** A planned switchover from a healthy primary. Once it has ended, it does not block other recoveries. */
    TAKEOVER("MasterRecovery"),
    CO_PRIMARY("CoMasterRecovery"),
    INTERMEDIATE_SOURCE("IntermediateMasterRecovery"),
    GROUP_MEMBER("ReplicationGroupMemberRecovery"),
    /** Corrects the number of semi-sync replicas of a live primary. */
    SEMI_SYNC(""),
    /** Makes a live primary writable, or restores the settings that it lost in a restart. */
    WRITABILITY("");

    private final String apiName;

    RecoveryKind(String apiName) {
        this.apiName = apiName;
    }

    public String apiName() {
        return apiName;
    }

    public boolean replacesPrimary() {
        return this == PRIMARY || this == CO_PRIMARY || this == TAKEOVER;
    }
}
