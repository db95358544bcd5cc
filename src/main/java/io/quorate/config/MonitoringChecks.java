package io.quorate.config;

import io.quorate.config.keys.ProcessKeys;
import java.util.Optional;

/** Checks the Graphite address and remote JMX. */
final class MonitoringChecks {

    private MonitoringChecks() {}

    static void check(Configuration config, Checks checks) {
        String graphite = config.get(ProcessKeys.GRAPHITE_ADDR);
        if (!graphite.isEmpty() && NodeAddress.parse(graphite, 0).isEmpty()) {
            checks.warn(ProcessKeys.GRAPHITE_ADDR, "GraphiteAddr is not of the form host:port, so no metrics are sent");
        }
        if (!config.get(ProcessKeys.JMX_LISTEN_ADDRESS).isEmpty()) {
            checkJmx(config, checks);
        }
    }

    private static void checkJmx(Configuration config, Checks checks) {
        Optional<NodeAddress> address = NodeAddress.parse(config.get(ProcessKeys.JMX_LISTEN_ADDRESS), -1)
                .filter(parsed -> parsed.port() >= 0);
        if (address.isEmpty()) {
            checks.error(
                    ProcessKeys.JMX_LISTEN_ADDRESS, "JmxListenAddress must be host:port, such as \"127.0.0.1:9010\"");
        }
        if (config.get(ProcessKeys.JMX_USER).isEmpty()) {
            checks.error(
                    ProcessKeys.JMX_USER,
                    "JmxUser is not set; JmxListenAddress needs it",
                    ProcessKeys.JMX_LISTEN_ADDRESS);
        }
        if (config.get(ProcessKeys.JMX_PASSWORD).isEmpty()) {
            checks.error(
                    ProcessKeys.JMX_PASSWORD,
                    "JmxPassword is not set; JmxListenAddress needs it",
                    ProcessKeys.JMX_LISTEN_ADDRESS);
        }
    }
}
