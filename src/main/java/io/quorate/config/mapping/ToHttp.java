package io.quorate.config.mapping;

import io.quorate.config.Configuration;
import io.quorate.dns.LocalHostName;
import io.quorate.http.Authentication;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpsSettings;
import io.quorate.model.InstanceKey;
import io.quorate.model.UserPattern;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.policy.ConfiguredPolicy;
import io.quorate.settings.ClassificationKeys;
import io.quorate.settings.DiscoveryKeys;
import io.quorate.settings.HttpSecurityKeys;
import io.quorate.settings.ProcessKeys;
import io.quorate.settings.PublishingKeys;
import io.quorate.settings.RecoveryKeys;
import io.quorate.settings.TopologyKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Maps the configuration to the settings of the HTTP server. */
public final class ToHttp {

    private static final int DEFAULT_PORT = 3000;
    private static final int FORGET_POLL_PERIODS = 3;

    private ToHttp() {}

    public static HttpSettings settings(Configuration c) {
        String listen = c.get(ProcessKeys.LISTEN_ADDRESS);
        int colon = listen.lastIndexOf(':');
        return new HttpSettings(
                colon < 0 ? listen : listen.substring(0, colon),
                port(listen, colon),
                c.get(ProcessKeys.URL_PREFIX),
                c.get(ProcessKeys.STATUS_ENDPOINT),
                authentication(c),
                OperationPolicy.thresholds(c),
                c.get(TopologyKeys.DEFAULT_INSTANCE_PORT),
                c.duration(DiscoveryKeys.INSTANCE_POLL_SECONDS).multipliedBy(FORGET_POLL_PERIODS),
                filters(c),
                new ConfiguredPolicy(c, c.given(), ""),
                registration(c),
                new HttpSettings.Transport(
                        c.optionalText(ProcessKeys.LISTEN_SOCKET).map(Path::of),
                        encryption(c),
                        c.get(HttpSecurityKeys.HTTP_MUTATIONS_BY_GET),
                        c.get(HttpSecurityKeys.HTTP_ALLOWED_ORIGINS),
                        c.get(ProcessKeys.API_DIALECT).equalsIgnoreCase("ham4db")),
                identity(c),
                new HttpSettings.WebUi(
                        c.get(ProcessKeys.WEB_MESSAGE), c.get(ProcessKeys.REMOVE_TEXT_FROM_HOSTNAME_DISPLAY)));
    }

    /**
     * The node name that is put before API messages. The host name comes from the system; for a host without a domain,
     * the FQDN and the plain name are the same.
     */
    private static Optional<String> identity(Configuration c) {
        return switch (c.get(ProcessKeys.PREPEND_MESSAGES_WITH_ORC_IDENTITY)) {
            case "FQDN" -> LocalHostName.canonical().or(() -> custom(c));
            case "hostname" -> LocalHostName.plain().or(() -> custom(c));
            case "custom" -> custom(c);
            default -> Optional.empty();
        };
    }

    private static Optional<String> custom(Configuration c) {
        return c.optionalText(ProcessKeys.CUSTOM_ORC_IDENTITY);
    }

    /** The HTTP listen address and the key that sets it, for messages. */
    public static String listener(Configuration c) {
        return c.optionalText(ProcessKeys.LISTEN_SOCKET)
                .map(socket -> socket + " (ListenSocket)")
                .orElseGet(() -> c.get(ProcessKeys.LISTEN_ADDRESS) + " (ListenAddress)");
    }

    /** The HTTP port; 0 lets the system choose. */
    public static int port(Configuration c) {
        String listen = c.get(ProcessKeys.LISTEN_ADDRESS);
        return port(listen, listen.lastIndexOf(':'));
    }

    private static int port(String listen, int colon) {
        return colon < 0 || colon == listen.length() - 1 ? DEFAULT_PORT : Integer.parseInt(listen.substring(colon + 1));
    }

    private static Authentication authentication(Configuration c) {
        return new Authentication(
                Authentication.Method.of(c.get(HttpSecurityKeys.AUTHENTICATION_METHOD)),
                c.get(HttpSecurityKeys.READ_ONLY),
                c.get(HttpSecurityKeys.HTTP_AUTH_USER),
                c.get(HttpSecurityKeys.HTTP_AUTH_PASSWORD).reveal(),
                c.get(HttpSecurityKeys.AUTH_USER_HEADER),
                c.get(HttpSecurityKeys.POWER_AUTH_USERS),
                c.get(HttpSecurityKeys.POWER_AUTH_GROUPS));
    }

    /** Empty without {@code UseSSL}. */
    public static Optional<HttpsSettings> encryption(Configuration c) {
        return c.get(HttpSecurityKeys.USE_SSL)
                ? Optional.of(new HttpsSettings(
                        Path.of(c.get(HttpSecurityKeys.SSL_CERT_FILE)),
                        Path.of(c.get(HttpSecurityKeys.SSL_PRIVATE_KEY_FILE)),
                        c.optionalText(HttpSecurityKeys.SSL_CA_FILE).map(Path::of),
                        c.get(HttpSecurityKeys.SSL_SKIP_VERIFY),
                        c.get(HttpSecurityKeys.USE_MUTUAL_TLS)
                                ? Optional.of(new HttpsSettings.OrganizationalUnits(
                                        c.get(HttpSecurityKeys.SSL_VALID_OUS),
                                        c.get(HttpSecurityKeys.STATUS_OU_VERIFY)))
                                : Optional.empty()))
                : Optional.empty();
    }

    private static HttpSettings.RegistrationSettings registration(Configuration c) {
        return new HttpSettings.RegistrationSettings(
                c.duration(ClassificationKeys.INSTANCE_POOL_EXPIRY_MINUTES),
                c.get(ClassificationKeys.SUPPORT_FUZZY_POOL_HOSTNAMES),
                c.duration(RecoveryKeys.CANDIDATE_INSTANCE_EXPIRE_MINUTES),
                c.get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX),
                c.duration(HttpSecurityKeys.ACCESS_TOKEN_USE_EXPIRY_SECONDS),
                c.duration(HttpSecurityKeys.ACCESS_TOKEN_EXPIRY_MINUTES));
    }

    private static Predicate<InstanceKey> matching(List<UserPattern> patterns) {
        return key -> patterns.stream().anyMatch(p -> p.isFoundIn(key.toString()));
    }

    private static HttpSettings.Filters filters(Configuration c) {
        return new HttpSettings.Filters(
                c.clusterFilter(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS),
                c.clusterFilter(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS),
                c.get(RecoveryKeys.RECOVERY_IGNORE_HOSTNAME_FILTERS),
                matching(c.patterns(ProcessKeys.PROBLEM_IGNORE_HOSTNAME_FILTERS)),
                matching(c.patterns(ClassificationKeys.OSC_IGNORE_HOSTNAME_FILTERS)));
    }
}
