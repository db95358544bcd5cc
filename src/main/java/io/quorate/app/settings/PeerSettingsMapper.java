package io.quorate.app.settings;

import io.quorate.config.Configuration;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.control.diagnose.supervision.peers.PeerSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Maps the configuration to the settings that let nodes vote on failures and share the probing. */
public final class PeerSettingsMapper {

    private PeerSettingsMapper() {}

    public static PeerSettings settings(Configuration config) {
        Map<String, List<String>> fallback = new TreeMap<>();
        config.get(RaftKeys.PROBE_DATA_CENTER_FALLBACK)
                .forEach((dataCenter, fallbackList) ->
                        fallback.put(dataCenter, List.of(fallbackList.strip().split("\\s*,\\s*"))));
        return new PeerSettings(
                codesRequiringVote(config),
                config.duration(RecoveryKeys.FAILURE_AGREEMENT_TIMEOUT_SECONDS),
                config.duration(TopologyKeys.PING_TIMEOUT_MILLISECONDS),
                config.get(RaftKeys.PROBE_ASSIGNMENT).equals("shared") && RaftSettingsMapper.isRaftMode(config),
                config.get(RaftKeys.PROBE_OWNERS_PRIMARY),
                config.get(RaftKeys.PROBE_OWNERS_REPLICA),
                fallback);
    }

    private static Set<String> codesRequiringVote(Configuration config) {
        if (config.get(RecoveryKeys.FAILURE_AGREEMENT).equals("leader")) {
            return Set.of();
        }
        List<String> configuredCodes = config.get(RecoveryKeys.FAILURE_AGREEMENT_CODES);
        return configuredCodes.isEmpty() ? PeerSettings.votableCodes() : Set.copyOf(configuredCodes);
    }
}
