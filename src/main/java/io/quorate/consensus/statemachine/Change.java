package io.quorate.consensus.statemachine;

/** A change to the replicated state. The implementations are a closed set of records, grouped by subject. */
public sealed interface Change
        permits FleetChange,
                MetadataChange,
                RecordChange,
                RegistrationChange,
                UserChange,
                RecoveryChange,
                IntentChange,
                LosslessEndChange,
                DiscardChange,
                RestoreChange,
                HousekeepingChange,
                KeyValueChange,
                AuditChange,
                AlertChange,
                JobChange,
                TopologyChange,
                OperationChange,
                ClusterChange {

    /** Applies the change. Must be deterministic, and must not throw for any state. */
    Transition applyTo(ReplicatedState state);

    /** The oldest format version (see {@link Formats}) that a node must support to apply this change correctly. */
    default int format() {
        return Formats.V1;
    }

    /** The change that the log stores instead of this one during a rolling upgrade, while a node lacks {@link #format}. */
    default Change forOlderNodes() {
        return this;
    }
}
