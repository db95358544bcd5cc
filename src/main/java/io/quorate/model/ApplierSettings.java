package io.quorate.model;

import java.util.Optional;

/** Checks the replica settings under which a received transaction can be skipped or lost before it is applied. */
public final class ApplierSettings {

    private ApplierSettings() {}

    /**
     * Returns the setting, as {@code name=value}, that lets the applier skip a transaction's changes and still record
     * its GTID as executed; empty if there is no such setting.
     */
    public static Optional<String> errorSkippingSetting(Instance replica) {
        ServerSettings settings = replica.settings();
        return settings.value("replica_skip_errors")
                .filter(errors -> !errors.isEmpty() && !errors.equalsIgnoreCase("OFF"))
                .map(errors -> "replica_skip_errors=" + errors)
                // IDEMPOTENT is not reported on NDB, whose replication requires that mode and sets it automatically.
                .or(() -> settings.value("replica_exec_mode")
                        .filter(mode -> mode.equalsIgnoreCase("IDEMPOTENT")
                                && !replica.version().isNdb())
                        .map(mode -> "replica_exec_mode=" + mode));
    }

    /** Why a restart deletes the relay logs that are not applied yet; empty if it keeps them. */
    public static Optional<String> relayLogDiscardReason(Instance replica) {
        if (replica.usesMariaDbGtid()) {
            return Optional.of("MariaDB with GTIDs");
        }
        return replica.settings().isOn("relay_log_recovery") ? Optional.of("relay_log_recovery=ON") : Optional.empty();
    }

    /** Whether received transactions survive every restart, even after a power loss. */
    public static boolean hasDurableRelayLogs(Instance replica) {
        return relayLogDiscardReason(replica).isEmpty()
                && replica.settings().value("sync_relay_log").equals(Optional.of("1"));
    }
}
