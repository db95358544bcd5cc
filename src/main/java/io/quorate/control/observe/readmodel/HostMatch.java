package io.quorate.control.observe.readmodel;

import java.util.Locale;

/** How much of a known server's host name a request must give. Case never matters. */
public enum HostMatch {
    /** The whole name. */
    EXACT,
    /** The domain may be left out: {@code db1} matches {@code db1.example.com}, but not {@code db10}. */
    WITHOUT_DOMAIN,
    /** Any part, as in orchestrator. */
    SUBSTRING;

    boolean matches(String givenHost, String knownHost) {
        String given = givenHost.toLowerCase(Locale.ROOT);
        String known = knownHost.toLowerCase(Locale.ROOT);
        return switch (this) {
            case EXACT -> known.equals(given);
            case WITHOUT_DOMAIN -> (known + ".").startsWith(given + ".");
            case SUBSTRING -> known.contains(given);
        };
    }
}
