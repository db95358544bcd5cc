package io.quorate.mysql.probe;

import io.quorate.model.InstanceKey;
import io.quorate.mysql.MySqlSettings;
import java.util.HashMap;

/** Test shorthands for {@link ProbeScript}. */
public final class ProbeScriptFixtures {

    private ProbeScriptFixtures() {}

    public static ProbeScript probeScript(InstanceKey key, MySqlSettings.Probing settings) {
        return new ProbeScript(key, settings, new ServerUptime(key, new HashMap<>()));
    }
}
