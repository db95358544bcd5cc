package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.model.InstanceKey;
import java.util.HashMap;

/** Test shorthands for {@link ProbeScript}. */
public final class ProbeScriptFixtures {

    private ProbeScriptFixtures() {}

    public static ProbeScript probeScript(InstanceKey key, MySqlSettings.Probing settings) {
        return new ProbeScript(key, settings, new ServerUptime(key, new HashMap<>()));
    }
}
