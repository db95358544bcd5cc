package io.quorate.http;

import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyState;
import io.quorate.model.proxies.ProxyStatus;
import java.util.List;
import java.util.Optional;

/** Results of proxy checks, for the tests of the interfaces. */
public final class SampleProxies {

    private SampleProxies() {}

    /** Sends writes to db1, and reads to db2 and db3. */
    public static ProxyStatus routing(String cluster, String name) {
        ProxyState state = new ProxyState(
                List.of(new InstanceKey("db1", 3306)),
                List.of(new InstanceKey("db2", 3306), new InstanceKey("db3", 3306)),
                /* isHeld= */ false);
        return status(cluster, name, ProxyStatus.Condition.OK, Optional.of(state), Optional.empty());
    }

    public static ProxyStatus failing(String cluster, String name) {
        return status(
                cluster, name, ProxyStatus.Condition.FAILING, Optional.empty(), Optional.of("connection refused"));
    }

    private static ProxyStatus status(
            String cluster,
            String name,
            ProxyStatus.Condition condition,
            Optional<ProxyState> state,
            Optional<String> problem) {
        return new ProxyStatus(
                name,
                "haproxy",
                cluster,
                name + ":9999",
                Optional.empty(),
                condition,
                state,
                List.of(),
                problem,
                TestNode.NOW,
                TestNode.NOW);
    }
}
