package io.quorate.mysql;

import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.mysql.jdbc.JdbcServerGateways;
import io.quorate.sandbox.ClientAddress;
import io.quorate.sandbox.Sandbox;
import io.quorate.sandbox.ServerDistribution;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Assumptions;

/** Real servers for tests, and gateways to them with the minimum privileges that the manual lists. */
public final class MySqlFixture implements AutoCloseable {

    static final String USER = "quorate";
    static final String PASSWORD = "quorate";

    private final Sandbox sandbox = Sandbox.open(message -> {});

    public Sandbox sandbox() {
        return sandbox;
    }

    /** Aborts the test with the reason if this machine cannot run the version. */
    public void assumeAvailable(ServerDistribution distribution) {
        sandbox.whyUnavailable(distribution).ifPresent(Assumptions::abort);
    }

    /** Keeps server keys as given, because all servers on one machine report the same host name. */
    public static MySqlSettings settings() {
        MySqlSettings.Names names = MySqlSettings.Names.DEFAULT;
        return MySqlSettings.withAccount(USER, Secret.of(PASSWORD))
                .boundTo(ClientAddress.forNodes())
                .with(new MySqlSettings.Names(
                        names.resolve(),
                        MySqlSettings.Names.OwnName.AS_CONNECTED,
                        names.rejectPattern(),
                        names.expiry(),
                        names.dnsTimeout(),
                        names.defaultPort()));
    }

    static MySqlSettings withLimits(Duration connect, Duration read, Duration probe) {
        return settings().with(new MySqlSettings.TimeLimits(connect, read, read, probe, Duration.ZERO));
    }

    static MySqlSettings withTls(MySqlSettings.Tls tls) {
        return settings().with(tls);
    }

    public static ServerGateway probeGateway(InstanceKey key) {
        return probeGateway(key, settings());
    }

    public static ServerGateway probeGateway(InstanceKey key, MySqlSettings settings) {
        return new JdbcServerGateways(settings, InstantSource.system()).forProbing(key);
    }

    public static ServerGateway operationsGateway(InstanceKey key) {
        return new JdbcServerGateways(settings(), InstantSource.system()).forOperations(key);
    }

    @Override
    public void close() {
        sandbox.close();
    }
}
