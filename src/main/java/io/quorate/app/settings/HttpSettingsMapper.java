package io.quorate.app.settings;

import io.quorate.base.dns.LocalHostName;
import io.quorate.base.regex.UserPattern;
import io.quorate.config.Configuration;
import io.quorate.config.SecurityChecks;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.OidcKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.config.keys.UserKeys;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.http.Authentication;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpsSettings;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.users.Grant;
import io.quorate.model.users.UserDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Maps the configuration to the settings of the HTTP server. */
public final class HttpSettingsMapper {

    private static final int DEFAULT_PORT = 3000;
    private static final int REDISCOVERY_DELAY_IN_POLLS = 3;

    private HttpSettingsMapper() {}

    public static HttpSettings settings(Configuration config) {
        String listenAddress = config.get(ProcessKeys.LISTEN_ADDRESS);
        int colon = listenAddress.lastIndexOf(':');
        return new HttpSettings(
                colon < 0 ? listenAddress : listenAddress.substring(0, colon),
                port(listenAddress, colon),
                config.get(ProcessKeys.URL_PREFIX),
                config.get(ProcessKeys.STATUS_ENDPOINT),
                authentication(config),
                OperationPolicy.thresholds(config),
                config.get(TopologyKeys.DEFAULT_INSTANCE_PORT),
                config.duration(DiscoveryKeys.INSTANCE_POLL_SECONDS).multipliedBy(REDISCOVERY_DELAY_IN_POLLS),
                filters(config),
                new ConfiguredPolicy(config, config.explicitKeyNames(), ""),
                registration(config),
                new HttpSettings.Transport(
                        config.optionalText(ProcessKeys.LISTEN_SOCKET).map(Path::of),
                        httpsSettings(config),
                        config.get(HttpSecurityKeys.HTTP_MUTATIONS_BY_GET),
                        config.get(HttpSecurityKeys.HTTP_ALLOWED_ORIGINS),
                        config.get(ProcessKeys.API_DIALECT).equalsIgnoreCase("ham4db"),
                        SecurityChecks.reliesOnLoopback(config)),
                identity(config),
                new HttpSettings.WebUi(
                        config.get(ProcessKeys.WEB_MESSAGE),
                        config.get(ProcessKeys.REMOVE_TEXT_FROM_HOSTNAME_DISPLAY)));
    }

    /**
     * The node name that is prepended to API messages. The host name comes from the system; for a host without a
     * domain, the FQDN and the plain name are the same.
     */
    private static Optional<String> identity(Configuration config) {
        return switch (config.get(ProcessKeys.PREPEND_MESSAGES_WITH_ORC_IDENTITY)) {
            case "FQDN" -> LocalHostName.canonical().or(() -> customIdentity(config));
            case "hostname" -> LocalHostName.fromOperatingSystem().or(() -> customIdentity(config));
            case "custom" -> customIdentity(config);
            default -> Optional.empty();
        };
    }

    private static Optional<String> customIdentity(Configuration config) {
        return config.optionalText(ProcessKeys.CUSTOM_ORC_IDENTITY);
    }

    /** The HTTP listen address and the key that sets it, for messages. */
    public static String describeListenAddress(Configuration config) {
        return config.optionalText(ProcessKeys.LISTEN_SOCKET)
                .map(socket -> socket + " (ListenSocket)")
                .orElseGet(() -> config.get(ProcessKeys.LISTEN_ADDRESS) + " (ListenAddress)");
    }

    /** The HTTP port; 0 lets the system choose. */
    public static int port(Configuration config) {
        String listenAddress = config.get(ProcessKeys.LISTEN_ADDRESS);
        return port(listenAddress, listenAddress.lastIndexOf(':'));
    }

    private static int port(String listenAddress, int colon) {
        return colon < 0 || colon == listenAddress.length() - 1
                ? DEFAULT_PORT
                : Integer.parseInt(listenAddress.substring(colon + 1));
    }

    public static Authentication authentication(Configuration config) {
        return new Authentication(
                Authentication.Method.of(config.get(HttpSecurityKeys.AUTHENTICATION_METHOD)),
                config.get(HttpSecurityKeys.READ_ONLY),
                config.get(HttpSecurityKeys.HTTP_AUTH_USER),
                config.get(HttpSecurityKeys.HTTP_AUTH_PASSWORD).reveal(),
                config.get(HttpSecurityKeys.AUTH_USER_HEADER),
                config.get(HttpSecurityKeys.POWER_AUTH_USERS),
                config.get(HttpSecurityKeys.POWER_AUTH_GROUPS),
                users(config),
                OidcSettingsMapper.settings(config));
    }

    /** Gives no user a role unless {@code AuthenticationMethod} is {@code users}. */
    public static UserDirectory users(Configuration config) {
        if (Authentication.Method.of(config.get(HttpSecurityKeys.AUTHENTICATION_METHOD))
                != Authentication.Method.USERS) {
            return UserDirectory.NONE;
        }
        return new UserDirectory(
                mapValues(config.get(UserKeys.USERS), Secret::of),
                mapValues(config.get(UserKeys.USER_ROLES), Grant::parseList),
                mapValues(config.get(UserKeys.GROUP_ROLES), Grant::parseList),
                config.optionalText(OidcKeys.ISSUER),
                config.get(UserKeys.SESSION_SECRET),
                config.duration(UserKeys.SESSION_EXPIRY_MINUTES),
                config.duration(UserKeys.API_TOKEN_MAX_DAYS));
    }

    private static <T> Map<String, T> mapValues(Map<String, String> texts, Function<String, T> parser) {
        return texts.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> parser.apply(entry.getValue())));
    }

    /** Empty without {@code UseSSL}. */
    public static Optional<HttpsSettings> httpsSettings(Configuration config) {
        return config.get(HttpSecurityKeys.USE_SSL)
                ? Optional.of(new HttpsSettings(
                        Path.of(config.get(HttpSecurityKeys.SSL_CERT_FILE)),
                        Path.of(config.get(HttpSecurityKeys.SSL_PRIVATE_KEY_FILE)),
                        config.optionalText(HttpSecurityKeys.SSL_CA_FILE).map(Path::of),
                        config.get(HttpSecurityKeys.SSL_SKIP_VERIFY),
                        config.get(HttpSecurityKeys.USE_MUTUAL_TLS)
                                ? Optional.of(new HttpsSettings.OrganizationalUnits(
                                        config.get(HttpSecurityKeys.SSL_VALID_OUS),
                                        config.get(HttpSecurityKeys.STATUS_OU_VERIFY)))
                                : Optional.empty()))
                : Optional.empty();
    }

    private static HttpSettings.RegistrationSettings registration(Configuration config) {
        return new HttpSettings.RegistrationSettings(
                config.duration(ClassificationKeys.INSTANCE_POOL_EXPIRY_MINUTES),
                config.get(ClassificationKeys.SUPPORT_FUZZY_POOL_HOSTNAMES),
                config.duration(RecoveryKeys.CANDIDATE_INSTANCE_EXPIRE_MINUTES),
                config.get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX),
                config.duration(HttpSecurityKeys.ACCESS_TOKEN_USE_EXPIRY_SECONDS),
                config.duration(HttpSecurityKeys.ACCESS_TOKEN_EXPIRY_MINUTES));
    }

    private static Predicate<InstanceKey> matchesAny(List<UserPattern> patterns) {
        return key -> patterns.stream().anyMatch(pattern -> pattern.isFoundIn(key.toString()));
    }

    private static HttpSettings.Filters filters(Configuration config) {
        return new HttpSettings.Filters(
                config.clusterFilter(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS),
                config.clusterFilter(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS),
                config.get(RecoveryKeys.RECOVERY_IGNORE_HOSTNAME_FILTERS),
                matchesAny(config.patterns(ProcessKeys.PROBLEM_IGNORE_HOSTNAME_FILTERS)),
                matchesAny(config.patterns(ClassificationKeys.OSC_IGNORE_HOSTNAME_FILTERS)));
    }
}
