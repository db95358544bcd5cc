package io.quorate.http;

import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Thresholds;
import java.util.Optional;

/** Test shorthands for {@link HttpSettings}. */
public final class HttpSettingsFixtures {

    private HttpSettingsFixtures() {}

    public static HttpSettings withTransport(HttpSettings base, HttpSettings.Transport replacement) {
        return new HttpSettings(
                base.listenHost(),
                base.listenPort(),
                base.urlPrefix(),
                base.statusEndpoint(),
                base.authentication(),
                base.thresholds(),
                base.defaultPort(),
                base.rediscoveryDelay(),
                base.filters(),
                base.policy(),
                base.registration(),
                replacement,
                base.identity(),
                base.webUi());
    }

    public static HttpSettings withAuthentication(HttpSettings base, Authentication replacement) {
        return new HttpSettings(
                base.listenHost(),
                base.listenPort(),
                base.urlPrefix(),
                base.statusEndpoint(),
                replacement,
                base.thresholds(),
                base.defaultPort(),
                base.rediscoveryDelay(),
                base.filters(),
                base.policy(),
                base.registration(),
                base.transport(),
                base.identity(),
                base.webUi());
    }

    public static HttpSettings withIdentity(HttpSettings base, String name) {
        return new HttpSettings(
                base.listenHost(),
                base.listenPort(),
                base.urlPrefix(),
                base.statusEndpoint(),
                base.authentication(),
                base.thresholds(),
                base.defaultPort(),
                base.rediscoveryDelay(),
                base.filters(),
                base.policy(),
                base.registration(),
                base.transport(),
                Optional.of(name),
                base.webUi());
    }

    public static HttpSettings withUrlPrefix(HttpSettings base, String prefix) {
        return new HttpSettings(
                base.listenHost(),
                base.listenPort(),
                prefix,
                base.statusEndpoint(),
                base.authentication(),
                base.thresholds(),
                base.defaultPort(),
                base.rediscoveryDelay(),
                base.filters(),
                base.policy(),
                base.registration(),
                base.transport(),
                base.identity(),
                base.webUi());
    }

    public static HttpSettings onLoopback(int port) {
        return new HttpSettings(
                "127.0.0.1",
                port,
                "",
                HttpSettings.DEFAULT_STATUS_PATH,
                Authentication.NONE,
                Thresholds.DEFAULTS,
                InstanceKey.DEFAULT_PORT,
                Thresholds.DEFAULTS.pollPeriod().multipliedBy(3),
                HttpSettings.Filters.NONE,
                ConfiguredPolicy.DEFAULT,
                HttpSettings.RegistrationSettings.DEFAULT,
                HttpSettings.Transport.PLAIN,
                Optional.empty(),
                new HttpSettings.WebUi("", ""));
    }
}
