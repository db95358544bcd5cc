package io.quorate.control.route.publishing.external;

import io.quorate.adapters.kv.KeyValueStore;
import io.quorate.adapters.kv.consul.ConsulSettings;
import io.quorate.adapters.kv.consul.ConsulStore;
import io.quorate.adapters.kv.etcd.EtcdSettings;
import io.quorate.adapters.kv.etcd.EtcdStore;
import io.quorate.adapters.kv.zookeeper.ZooKeeperStore;
import io.quorate.base.tls.TlsContexts;
import io.quorate.config.Configuration;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.PublishingKeys;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Maps the configuration to the external key-value stores in which primaries are published. */
public final class KeyValueSettingsMapper {

    private static final int ETCD_PORT = 2379;

    private KeyValueSettingsMapper() {}

    /**
     * Creates the configured stores in the order ZooKeeper, Consul, etcd. The stores connect later.
     *
     * @throws IllegalArgumentException with a message for the operator if an address or a file cannot be used
     */
    public static List<KeyValueStore> stores(Configuration config) {
        List<KeyValueStore> stores = new ArrayList<>();
        config.optionalText(PublishingKeys.ZK_ADDRESS).ifPresent(servers -> stores.add(new ZooKeeperStore(servers)));
        config.optionalText(PublishingKeys.CONSUL_ADDRESS)
                .ifPresent(agent -> stores.add(new ConsulStore(consul(config, agent))));
        config.optionalText(PublishingKeys.ETCD_ADDRESS)
                .ifPresent(members -> stores.add(new EtcdStore(etcd(config, members))));
        return List.copyOf(stores);
    }

    private static ConsulSettings consul(Configuration config, String agent) {
        Optional<SSLContext> tls = config.get(PublishingKeys.CONSUL_SKIP_VERIFY)
                ? Optional.of(TlsContexts.of(
                        Optional.empty(), TlsContexts.trustManager(Optional.empty(), /* skipVerify= */ true)))
                : config.optionalText(PublishingKeys.CONSUL_CA_FILE)
                        .map(Path::of)
                        .map(TlsContexts::trusting);
        String url = agent.contains("://") ? agent : config.get(PublishingKeys.CONSUL_SCHEME) + "://" + agent;
        return new ConsulSettings(
                address(PublishingKeys.CONSUL_ADDRESS, url, 8500),
                config.get(PublishingKeys.CONSUL_ACL_TOKEN),
                config.get(PublishingKeys.CONSUL_CROSS_DATA_CENTER_DISTRIBUTION),
                tls);
    }

    private static EtcdSettings etcd(Configuration config, String members) {
        List<URI> endpoints = Arrays.stream(members.split(",", -1))
                .map(String::strip)
                .filter(member -> !member.isEmpty())
                .map(member -> member.contains("://") ? member : "http://" + member)
                .map(member -> address(PublishingKeys.ETCD_ADDRESS, member, ETCD_PORT))
                .toList();
        Optional<Path> caFile = config.optionalText(PublishingKeys.ETCD_CA_FILE).map(Path::of);
        Optional<Path> certificate =
                config.optionalText(PublishingKeys.ETCD_CERT_FILE).map(Path::of);
        Optional<Path> key = config.optionalText(PublishingKeys.ETCD_KEY_FILE).map(Path::of);
        Optional<SSLContext> tls = caFile.isPresent() || certificate.isPresent()
                ? Optional.of(
                        TlsContexts.reloading(certificate, key.or(() -> certificate), caFile, /* skipVerify= */ false))
                : Optional.empty();
        return new EtcdSettings(
                endpoints, config.get(PublishingKeys.ETCD_USER), config.get(PublishingKeys.ETCD_PASSWORD), tls);
    }

    private static URI address(Key<String> key, String text, int defaultPort) {
        try {
            URI uri = URI.create(text);
            if (uri.getHost() != null) {
                String host = uri.getScheme() + "://" + uri.getHost();
                return URI.create(host + ":" + (uri.getPort() < 0 ? defaultPort : uri.getPort()));
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw new IllegalArgumentException(key + " contains '" + text + "'; expected host:port");
    }
}
