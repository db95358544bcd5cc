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
        return SettingRule.STRICT_APPLIER.stream()
                .flatMap(rule -> rule.wrongValue(replica.settings(), replica.version()).stream()
                        .map(value -> rule.variable() + "=" + value))
                .findFirst();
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
