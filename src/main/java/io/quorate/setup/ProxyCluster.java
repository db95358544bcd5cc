package io.quorate.setup;

import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import java.util.List;

/**
 * A cluster behind a proxy.
 *
 * @param number what tells it apart from the proxy's other clusters: HAProxy's port for writes, or ProxySQL's hostgroup for
 *     writes. Reads use the next number
 */
public record ProxyCluster(String alias, List<InstanceKey> servers, int number) {

    static final String ALIAS_PATTERN = "[A-Za-z0-9][A-Za-z0-9._-]{0,39}";

    public ProxyCluster {
        if (!alias.matches(ALIAS_PATTERN)) {
            throw new IllegalArgumentException("'" + Printable.escapeLine(alias) + "' cannot name a proxy's section."
                    + " Give the cluster's alias first, with up to 40 letters, digits, '.', '_' and '-'");
        }
        servers = List.copyOf(servers);
    }

    boolean uses(int other) {
        return other == number || other == number + 1;
    }
}
