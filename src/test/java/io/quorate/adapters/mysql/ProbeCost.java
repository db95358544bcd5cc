package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.InstantSource;

/** Prints the CPU and elapsed time of a probe and a ping. Arguments: {@code host:port}, user, password. */
final class ProbeCost {

    private static final int WARM_UP_CALLS = 3000;
    private static final int MEASURED_CALLS = 2000;

    private ProbeCost() {}

    public static void main(String[] args) throws ServerException {
        MySqlSettings settings = MySqlSettingsFixtures.withAccount(args[1], Secret.of(args.length > 2 ? args[2] : ""));
        InstanceKey key = InstanceKey.parse(args[0]).orElseThrow();
        try (ServerGateway gateway =
                singleAccountGateways(settings, InstantSource.system()).forProbing(key)) {
            Instance instance = gateway.probe();
            System.out.println(instance);
            for (int i = 0; i < WARM_UP_CALLS; i++) {
                gateway.probe();
            }
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            long cpuStartNanos = threads.getCurrentThreadCpuTime();
            long wallClockStartNanos = System.nanoTime();
            for (int i = 0; i < MEASURED_CALLS; i++) {
                gateway.probe();
            }
            System.out.printf(
                    "probe: %.3f ms CPU, %.3f ms elapsed%n",
                    (threads.getCurrentThreadCpuTime() - cpuStartNanos) / 1e6 / MEASURED_CALLS,
                    (System.nanoTime() - wallClockStartNanos) / 1e6 / MEASURED_CALLS);
            cpuStartNanos = threads.getCurrentThreadCpuTime();
            wallClockStartNanos = System.nanoTime();
            for (int i = 0; i < MEASURED_CALLS; i++) {
                gateway.ping(java.time.Duration.ofMillis(500));
            }
            System.out.printf(
                    "ping: %.3f ms CPU, %.3f ms elapsed%n",
                    (threads.getCurrentThreadCpuTime() - cpuStartNanos) / 1e6 / MEASURED_CALLS,
                    (System.nanoTime() - wallClockStartNanos) / 1e6 / MEASURED_CALLS);
        }
    }
}
