package io.quorate.app.settings;

import io.quorate.config.Configuration;
import io.quorate.config.keys.ProxyKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.route.proxy.ProxyKind;
import io.quorate.control.route.proxy.control.ProxySettings;
import io.quorate.model.proxies.ProxyDefinition;
import java.util.ArrayList;
import java.util.List;

/** Builds the settings of proxy control from the configuration. */
public final class ProxySettingsMapper {

    private ProxySettingsMapper() {}

    /** With {@code ObserveOnly}, the settings list no proxy. */
    public static ProxySettings settings(Configuration config, List<ProxyKind> kinds) {
        List<ProxyDefinition> proxies =
                new ArrayList<>(config.get(ProxyKeys.PROXIES).values());
        kinds.forEach(kind -> proxies.addAll(kind.fromOwnKeys(config)));
        return new ProxySettings(
                config.get(RecoveryKeys.OBSERVE_ONLY) ? List.of() : proxies,
                config.duration(ProxyKeys.CHECK_MILLISECONDS),
                config.duration(ProxyKeys.DRAIN_MILLISECONDS),
                config.duration(ProxyKeys.TIMEOUT_MILLISECONDS),
                config.duration(ProxyKeys.REPLICA_LAG_SECONDS));
    }
}
