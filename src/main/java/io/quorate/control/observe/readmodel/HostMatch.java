package io.quorate.control.observe.readmodel;

import io.quorate.model.InstanceKey;
import java.util.Locale;

/** How much of a known server's host name a request must give. Case never matters. */
public enum HostMatch {
    /** The whole name. */
    EXACT,
    /** The domain may be left out: {@code db1} matches {@code db1.example.com}, but not {@code db10}. An IP address must be whole. */
    WITHOUT_DOMAIN,
    /** Any part, as in orchestrator. Only for reads. */
    SUBSTRING;

    boolean matches(String givenHost, InstanceKey server) {
        String given = givenHost.toLowerCase(Locale.ROOT);
        String known = server.host().toLowerCase(Locale.ROOT);
        return switch (this) {
            case EXACT -> known.equals(given);
            case WITHOUT_DOMAIN -> known.equals(given) || (!server.isIpv4() && known.startsWith(given + "."));
            case SUBSTRING -> known.contains(given);
        };
    }
}
