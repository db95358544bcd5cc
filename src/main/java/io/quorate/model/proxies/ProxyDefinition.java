package io.quorate.model.proxies;

import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One configured proxy.
 *
 * @param type the kind of proxy, such as {@code haproxy}
 * @param clusters the clusters behind the proxy, as entries of a {@link io.quorate.model.ClusterFilter}
 * @param address the administrative interface: {@code host:port}, or the path of a Unix socket
 * @param writerAddress the {@code host:port} at which applications reach the primary; empty if not configured
 * @param options the fields that only this type has; numbers and booleans are given as text
 */
public record ProxyDefinition(
        String name,
        String type,
        List<String> clusters,
        String address,
        Optional<String> writerAddress,
        Secret password,
        Map<String, String> options) {

    /** The type of a cluster's JDBC drivers, which act as a proxy without being configured. */
    public static final String DRIVER_TYPE = "jdbc";

    /** The option that names the CAs of the proxy's certificate. */
    public static final String CA_FILE = "caFile";

    /** The option that names the certificate which a node presents to the proxy. */
    public static final String CERT_FILE = "certFile";

    /** The option that names the private key of {@link #CERT_FILE}. */
    public static final String KEY_FILE = "keyFile";

    public static final List<String> TLS_FILES = List.of(CA_FILE, CERT_FILE, KEY_FILE);

    public ProxyDefinition {
        clusters = List.copyOf(clusters);
        options = Map.copyOf(options);
    }

    /** Parses {@code host:port} or {@code [v6]:port}; empty if the text has no valid port. */
    public static Optional<InstanceKey> parseAddress(String text) {
        try {
            return InstanceKey.parse(text, 0).filter(key -> key.port() > 0 && key.port() <= 65_535);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public Optional<String> option(String field) {
        return Optional.ofNullable(options.get(field));
    }
}
