package io.quorate.health.metrics;

import io.quorate.model.proxies.ProxyStatus;
import java.util.List;

/** Sets the gauges for this node's latest check of each proxy. */
final class ProxyGauges {

    private final Gauges gauges;

    ProxyGauges(Gauges gauges) {
        this.gauges = gauges;
    }

    void update(List<ProxyStatus> statuses) {
        for (ProxyStatus status : statuses) {
            String[] labels = {"cluster", status.cluster(), "proxy", status.name()};
            gauges.setBoolean(
                    "proxy.up",
                    "Whether the proxy answers and accepts Quorate's commands.",
                    status.condition() != ProxyStatus.Condition.FAILING
                            || status.state().isPresent(),
                    labels);
            status.state().ifPresent(state -> {
                gauges.setBoolean(
                        "proxy.misrouted",
                        "Whether the proxy does not send writes to exactly the primary.",
                        status.condition() == ProxyStatus.Condition.MISROUTED,
                        labels);
                gauges.setBoolean("proxy.held", "Whether new writer connections wait.", state.isHeld(), labels);
                gauges.set(
                        "proxy.readers",
                        "Servers to which the proxy sends reads.",
                        state.readers().size(),
                        labels);
            });
        }
    }
}
