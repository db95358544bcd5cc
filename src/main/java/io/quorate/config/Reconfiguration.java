package io.quorate.config;

import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.Reload;
import java.util.ArrayList;
import java.util.List;

/** The result of reloading the configuration. A reload is accepted or refused as a whole. */
public sealed interface Reconfiguration {

    /**
     * The files are valid.
     *
     * @param next the configuration from now on; keys that need a restart keep their running values
     * @param appliedKeys keys whose new value applies now, in catalogue order
     * @param keysNeedingRestart keys whose new value applies after a restart; each reload lists them until the restart
     * @param findings warnings and notes
     */
    record Accepted(
            Configuration next, List<String> appliedKeys, List<String> keysNeedingRestart, List<Finding> findings)
            implements Reconfiguration {
        public Accepted {
            appliedKeys = List.copyOf(appliedKeys);
            keysNeedingRestart = List.copyOf(keysNeedingRestart);
            findings = List.copyOf(findings);
        }
    }

    /** The files have errors, so the process keeps its current configuration. */
    record Refused(List<Finding> findings) implements Reconfiguration {
        public Refused {
            findings = List.copyOf(findings);
        }
    }

    /** Compares the running configuration with the files that were just read. */
    static Reconfiguration of(Configuration running, LoadResult loadResult) {
        if (loadResult.configuration().isEmpty()) {
            return new Refused(loadResult.findings());
        }
        Configuration next = loadResult.configuration().get();
        List<String> appliedKeys = new ArrayList<>();
        List<String> keysNeedingRestart = new ArrayList<>();
        for (Key<?> key : Catalogue.keys()) {
            String name = key.name();
            if (!key.isImplemented() || running.get(key).equals(next.get(key))) {
                continue;
            }
            if (key.reload() == Reload.LIVE) {
                appliedKeys.add(name);
            } else {
                keysNeedingRestart.add(name);
                next = keepRunningValue(key, running, next);
            }
        }
        return new Accepted(next, appliedKeys, keysNeedingRestart, loadResult.findings());
    }

    private static <T> Configuration keepRunningValue(Key<T> key, Configuration running, Configuration next) {
        return next.with(key, running.get(key));
    }
}
