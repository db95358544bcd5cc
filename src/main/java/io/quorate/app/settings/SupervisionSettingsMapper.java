package io.quorate.app.settings;

import io.quorate.config.Configuration;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.diagnose.supervision.DiscoverySettings;
import io.quorate.control.diagnose.supervision.Housekeeping;

/** Maps the configuration to the discovery and housekeeping settings. */
public final class SupervisionSettingsMapper {

    private SupervisionSettingsMapper() {}

    public static DiscoverySettings discovery(Configuration config) {
        return new DiscoverySettings(
                config.patterns(DiscoveryKeys.DISCOVERY_IGNORE_HOSTNAME_FILTERS),
                config.patterns(DiscoveryKeys.DISCOVERY_IGNORE_MASTER_HOSTNAME_FILTERS),
                config.patterns(DiscoveryKeys.DISCOVERY_IGNORE_REPLICA_HOSTNAME_FILTERS),
                config.patterns(DiscoveryKeys.DISCOVERY_IGNORE_REPLICATION_USERNAME_FILTERS),
                config.get(DiscoveryKeys.ENABLE_DISCOVERY_FILTERS_LOGS));
    }

    public static Housekeeping housekeeping(Configuration config) {
        return new Housekeeping(
                config.duration(DiscoveryKeys.UNSEEN_INSTANCE_FORGET_HOURS),
                config.duration(RecoveryKeys.CANDIDATE_INSTANCE_EXPIRE_MINUTES),
                config.duration(ProcessKeys.AUDIT_PURGE_DAYS));
    }
}
