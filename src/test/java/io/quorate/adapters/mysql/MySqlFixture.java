package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withNameResolution;
import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withTimeLimits;
import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;

import io.quorate.demo.sandbox.ClientAddress;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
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
        sandbox.unavailabilityReason(distribution).ifPresent(Assumptions::abort);
    }

    /**
     * Returns settings that identify each server by the address used to connect to it, because all servers on one
     * machine report the same host name.
     */
    public static MySqlSettings settings() {
        MySqlSettings.NameResolution names = MySqlSettings.NameResolution.DEFAULT;
        return withNameResolution(
                MySqlSettingsFixtures.withAccount(USER, Secret.of(PASSWORD)).withBindAddress(ClientAddress.forNodes()),
                new MySqlSettings.NameResolution(
                        names.resolve(),
                        MySqlSettings.NameResolution.OwnNameSource.AS_CONNECTED,
                        names.rejectPattern(),
                        names.expiry(),
                        names.dnsTimeout(),
                        names.defaultPort()));
    }

    static MySqlSettings settingsWithTimeouts(Duration connectTimeout, Duration readTimeout, Duration probeTimeout) {
        return withTimeLimits(
                settings(),
                new MySqlSettings.TimeLimits(connectTimeout, readTimeout, readTimeout, probeTimeout, Duration.ZERO));
    }

    static MySqlSettings settingsWithTls(MySqlSettings.Tls tls) {
        return MySqlSettingsFixtures.withTls(settings(), tls);
    }

    public static ServerGateway probeGateway(InstanceKey key) {
        return probeGateway(key, settings());
    }

    public static ServerGateway probeGateway(InstanceKey key, MySqlSettings settings) {
        return singleAccountGateways(settings, InstantSource.system()).forProbing(key);
    }

    public static ServerGateways gateways() {
        return singleAccountGateways(settings(), InstantSource.system());
    }

    public static ServerWriter operationsGateway(InstanceKey key) {
        return singleAccountGateways(settings(), InstantSource.system()).forChanges(key, TestClaims.CLAIM);
    }

    @Override
    public void close() {
        sandbox.close();
    }
}
