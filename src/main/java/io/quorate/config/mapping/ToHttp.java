package io.quorate.config.mapping;

import io.quorate.config.Configuration;
import io.quorate.http.Authentication;
import io.quorate.http.Encryption;
import io.quorate.http.Settings;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.Thresholds;
import io.quorate.model.UserPattern;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** How the HTTP surface listens and what it shows. */
public final class ToHttp {

    private static final int DEFAULT_PORT = 3000;
    private static final int FORGOTTEN_PERIODS = 3;

    private ToHttp() {}

    public static Settings settings(Configuration c) {
        String listen = c.text("ListenAddress");
        int colon = listen.lastIndexOf(':');
        return new Settings(
                colon < 0 ? listen : listen.substring(0, colon),
                port(listen, colon),
                c.text("URLPrefix"),
                c.text("StatusEndpoint"),
                authentication(c),
                thresholds(c),
                c.integer("DefaultInstancePort"),
                c.duration("InstancePollSeconds").multipliedBy(FORGOTTEN_PERIODS),
                filters(c),
                ToPolicy.shown(c),
                registering(c),
                new Settings.Transport(
                        c.optionalText("ListenSocket").map(Path::of),
                        encryption(c),
                        c.flag("HTTPMutationsByGet"),
                        c.texts("HTTPAllowedOrigins")),
                identity(c));
    }

    /** The host's name is the system's; one that has no domain is the same with and without it. */
    private static Optional<String> identity(Configuration c) {
        return switch (c.text("PrependMessagesWithOrcIdentity")) {
            case "FQDN" -> hostName(true).or(() -> custom(c));
            case "hostname" -> hostName(false).or(() -> custom(c));
            case "custom" -> custom(c);
            default -> Optional.empty();
        };
    }

    private static Optional<String> custom(Configuration c) {
        return c.optionalText("CustomOrcIdentity");
    }

    private static Optional<String> hostName(boolean isFull) {
        try {
            InetAddress local = InetAddress.getLocalHost();
            return Optional.of(isFull ? local.getCanonicalHostName() : local.getHostName())
                    .filter(name -> !name.isEmpty());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** Where HTTP listens, with the key that says so, for messages. */
    public static String listener(Configuration c) {
        return c.optionalText("ListenSocket")
                .map(socket -> socket + " (ListenSocket)")
                .orElseGet(() -> c.text("ListenAddress") + " (ListenAddress)");
    }

    /** Where HTTP listens; 0 when the system shall choose. */
    public static int port(Configuration c) {
        String listen = c.text("ListenAddress");
        return port(listen, listen.lastIndexOf(':'));
    }

    private static int port(String listen, int colon) {
        return colon < 0 || colon == listen.length() - 1 ? DEFAULT_PORT : Integer.parseInt(listen.substring(colon + 1));
    }

    private static Authentication authentication(Configuration c) {
        return new Authentication(
                Authentication.Method.of(c.text("AuthenticationMethod")),
                c.flag("ReadOnly"),
                c.text("HTTPAuthUser"),
                c.secret("HTTPAuthPassword").reveal(),
                c.text("AuthUserHeader"),
                c.texts("PowerAuthUsers"),
                c.texts("PowerAuthGroups"));
    }

    /** From when on a server's state counts as a problem. */
    public static Thresholds thresholds(Configuration c) {
        return new Thresholds(
                c.duration("InstancePollSeconds"),
                c.duration("ReasonableReplicationLagSeconds"),
                c.duration("ReasonableMaintenanceReplicationLagSeconds"));
    }

    /** Empty without {@code UseSSL}. */
    public static Optional<Encryption> encryption(Configuration c) {
        return c.flag("UseSSL")
                ? Optional.of(new Encryption(
                        Path.of(c.text("SSLCertFile")),
                        Path.of(c.text("SSLPrivateKeyFile")),
                        c.optionalText("SSLCAFile").map(Path::of),
                        c.flag("SSLSkipVerify"),
                        c.flag("UseMutualTLS")
                                ? Optional.of(new Encryption.Units(c.texts("SSLValidOUs"), c.flag("StatusOUVerify")))
                                : Optional.empty()))
                : Optional.empty();
    }

    private static Settings.Registering registering(Configuration c) {
        return new Settings.Registering(
                c.duration("InstancePoolExpiryMinutes"),
                c.flag("SupportFuzzyPoolHostnames"),
                c.duration("CandidateInstanceExpireMinutes"),
                c.text("KVClusterMasterPrefix"),
                c.duration("AccessTokenUseExpirySeconds"),
                c.duration("AccessTokenExpiryMinutes"));
    }

    private static Predicate<InstanceKey> matching(List<UserPattern> patterns) {
        return key -> patterns.stream().anyMatch(p -> p.isFoundIn(key.toString()));
    }

    private static Settings.Filters filters(Configuration c) {
        return new Settings.Filters(
                ClusterFilter.of(c.texts("RecoverMasterClusterFilters")),
                ClusterFilter.of(c.texts("RecoverIntermediateMasterClusterFilters")),
                c.texts("RecoveryIgnoreHostnameFilters"),
                matching(c.patterns("ProblemIgnoreHostnameFilters")),
                matching(c.patterns("OSCIgnoreHostnameFilters")));
    }
}
