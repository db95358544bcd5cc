package io.quorate.http;

import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.Thresholds;
import io.quorate.service.Services;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The settings of the HTTP server.
 *
 * @param listenHost the host part of {@code ListenAddress}; empty to bind to all interfaces
 * @param listenPort 0 lets the system choose
 * @param urlPrefix empty, or with one leading and no trailing slash ({@code URLPrefix})
 * @param statusEndpoint an additional path for the status check, to which the URL prefix is not added;
 *     {@code /api/status} is always served ({@code StatusEndpoint})
 * @param defaultPort the port of a server that is named without one ({@code DefaultInstancePort})
 * @param rediscoveryDelay the time before a forgotten server may be rediscovered through its source or replicas
 * @param policy the defaults for clusters without overrides
 * @param identity the node name that is prepended to API v1 messages, if any ({@code PrependMessagesWithOrcIdentity})
 */
public record HttpSettings(
        String listenHost,
        int listenPort,
        String urlPrefix,
        String statusEndpoint,
        Authentication authentication,
        Thresholds thresholds,
        int defaultPort,
        Duration rediscoveryDelay,
        Filters filters,
        ConfiguredPolicy policy,
        RegistrationSettings registration,
        Transport transport,
        Optional<String> identity,
        WebUi webUi) {

    /** The default path of the status check, relative to {@code URLPrefix}. */
    public static final String DEFAULT_STATUS_PATH = "/api/status";

    public HttpSettings {
        if (listenPort < 0 || listenPort > 65_535) {
            throw new IllegalArgumentException("ListenAddress: port " + listenPort + " is not between 0 and 65535");
        }
        if (!urlPrefix.isEmpty() && (!urlPrefix.startsWith("/") || urlPrefix.endsWith("/"))) {
            throw new IllegalArgumentException(
                    "URLPrefix: '" + urlPrefix + "' must start with a slash and must not end with one");
        }
    }

    /**
     * Which clusters are recovered automatically, and which servers are omitted from lists.
     *
     * @param isExcludedFromProblems excludes a server from the list of problems ({@code ProblemIgnoreHostnameFilters})
     * @param isExcludedFromControlReplicas excludes a server from the replicas whose lag an online schema change tool
     *     watches ({@code OSCIgnoreHostnameFilters})
     */
    public record Filters(
            ClusterFilter recoverPrimary,
            ClusterFilter recoverIntermediate,
            List<String> recoveryIgnoreHosts,
            Predicate<InstanceKey> isExcludedFromProblems,
            Predicate<InstanceKey> isExcludedFromControlReplicas) {

        public static final Filters NONE = new Filters(
                ClusterFilter.of(List.of()), ClusterFilter.of(List.of()), List.of(), key -> false, key -> false);
    }

    /**
     * The settings for pools, promotion rules, published keys and access tokens.
     *
     * @param poolExpiry how long a pool lasts unless it is submitted again ({@code InstancePoolExpiryMinutes})
     * @param allowsFuzzyPoolHostnames whether part of a host name identifies a member
     *     ({@code SupportFuzzyPoolHostnames})
     * @param candidateExpiry how long a promotion rule lasts unless it is registered again
     *     ({@code CandidateInstanceExpireMinutes})
     * @param keyPrefix the prefix under which primaries are published ({@code KVClusterMasterPrefix})
     * @param tokenUseExpiry how long a new access token can be exchanged for a cookie
     *     ({@code AccessTokenUseExpirySeconds})
     * @param tokenExpiry how long the cookie is valid ({@code AccessTokenExpiryMinutes})
     */
    public record RegistrationSettings(
            Duration poolExpiry,
            boolean allowsFuzzyPoolHostnames,
            Duration candidateExpiry,
            String keyPrefix,
            Duration tokenUseExpiry,
            Duration tokenExpiry) {

        public static final RegistrationSettings DEFAULT = new RegistrationSettings(
                Duration.ofHours(1),
                true,
                Duration.ofHours(1),
                "mysql/master/",
                Duration.ofMinutes(1),
                Duration.ofDays(1));
    }

    /**
     * The listener and protocol settings. HTTPS ({@code UseSSL}) applies only to TCP.
     *
     * @param socket a Unix socket that replaces the TCP listener and is never encrypted ({@code ListenSocket})
     * @param allowsMutationsByGet whether GET may make changes, as orchestrator's clients expect
     *     ({@code HTTPMutationsByGet})
     * @param allowedOrigins other sites whose pages may request changes ({@code HTTPAllowedOrigins})
     * @param isHam4db whether envelopes also have ham4db's fields ({@code APIDialect})
     * @param reliesOnLoopback whether only the loopback address protects the node, and the configuration does not state that
     */
    public record Transport(
            Optional<Path> socket,
            Optional<HttpsSettings> httpsSettings,
            boolean allowsMutationsByGet,
            List<String> allowedOrigins,
            boolean isHam4db,
            boolean reliesOnLoopback) {

        public static final Transport PLAIN = new Transport(Optional.empty(), Optional.empty(), true);

        public Transport(Optional<Path> socket, Optional<HttpsSettings> httpsSettings, boolean allowsMutationsByGet) {
            this(socket, httpsSettings, allowsMutationsByGet, List.of(), false, false);
        }

        /** The HTTPS settings of the listener. Empty on a Unix socket, even if HTTPS is configured. */
        public Optional<HttpsSettings> listenerHttpsSettings() {
            return socket.isPresent() ? Optional.empty() : httpsSettings;
        }
    }

    /** Whether the cluster's policy or a filter enables the automatic recovery of its primary. */
    public boolean recoversPrimary(ClusterView cluster) {
        return policy.forCluster(cluster.settings()).recoversPrimary(cluster.name(), cluster.alias());
    }

    /** Whether the cluster's policy or a filter enables the automatic recovery of its intermediate sources. */
    public boolean recoversIntermediate(ClusterView cluster) {
        return policy.forCluster(cluster.settings()).recoversIntermediate(cluster.name(), cluster.alias());
    }

    public Services.Options serviceOptions() {
        return new Services.Options(
                defaultPort, rediscoveryDelay, registration.poolExpiry(), registration.keyPrefix(), policy);
    }

    /** The full path of the status check, including any URL prefix. */
    public String statusPath() {
        return statusEndpoint.equals(DEFAULT_STATUS_PATH) ? urlPrefix + DEFAULT_STATUS_PATH : statusEndpoint;
    }

    /**
     * Display settings of the web UI. Each is an empty string if it is not configured.
     *
     * @param message {@code WebMessage}
     * @param hiddenHostText {@code RemoveTextFromHostnameDisplay}
     */
    public record WebUi(String message, String hiddenHostText) {}
}
