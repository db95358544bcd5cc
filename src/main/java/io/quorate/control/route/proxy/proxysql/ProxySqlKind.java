package io.quorate.control.route.proxy.proxysql;

import com.mysql.cj.conf.PropertyDefinitions.SslMode;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.Values;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyKind;
import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyDefinition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The configuration of a ProxySQL: an entry of {@code Proxies}, or the keys of ProxySQL's fork of orchestrator. */
public final class ProxySqlKind implements ProxyKind {

    private static final int DEFAULT_PORT = 6032;
    private static final List<String> ALL_CLUSTERS = List.of("*");

    private static final String USER = "user";
    private static final String WRITER = "writerHostgroup";
    private static final String READER = "readerHostgroup";
    private static final String TLS = "tls";
    private static final String CA_FILE = "caFile";
    private static final String ADD_SERVERS = "addServers";

    @Override
    public String type() {
        return "proxysql";
    }

    @Override
    public List<String> optionNames() {
        return List.of(USER, "password", WRITER, READER, TLS, CA_FILE, ADD_SERVERS);
    }

    @Override
    public List<String> check(ProxyDefinition definition) {
        List<String> mistakes = new ArrayList<>();
        if (address(definition).isEmpty()) {
            mistakes.add("address must be the host:port of ProxySQL's admin interface, such as proxy1:6032");
        }
        OptionalInt writer = hostgroup(definition, WRITER);
        if (writer.isEmpty()) {
            mistakes.add(WRITER + " must be set to the number of the hostgroup that gets writes");
        }
        OptionalInt reader = hostgroup(definition, READER);
        if (definition.option(READER).isPresent() && (reader.isEmpty() || reader.equals(writer))) {
            mistakes.add(READER + " must be a hostgroup number that differs from " + WRITER + ", or be left out");
        }
        if (!definition.option(TLS).orElse("false").matches("true|false")) {
            mistakes.add(TLS + " must be true or false");
        } else if (definition.option(CA_FILE).isPresent() && sslMode(definition) == SslMode.DISABLED) {
            mistakes.add(CA_FILE + " has no effect without TLS; set " + TLS + " to true");
        }
        if (!definition.option(ADD_SERVERS).orElse("false").matches("true|false")) {
            mistakes.add(ADD_SERVERS + " must be true or false");
        }
        return mistakes;
    }

    /** As in the fork, hostgroup 0 means that none is configured. */
    @Override
    public List<ProxyDefinition> fromOwnKeys(Values values) {
        String host = values.get(PublishingKeys.PROXYSQL_ADMIN_ADDRESS);
        int writer = values.get(PublishingKeys.PROXYSQL_WRITER_HOSTGROUP);
        int reader = values.get(PublishingKeys.PROXYSQL_READER_HOSTGROUP);
        if (host.isEmpty() || writer == 0) {
            return List.of();
        }
        Map<String, String> options = new HashMap<>();
        options.put(USER, values.get(PublishingKeys.PROXYSQL_ADMIN_USER));
        if (values.get(PublishingKeys.PROXYSQL_ADMIN_USE_TLS)
                || values.isSetByUser(PublishingKeys.PROXYSQL_ADMIN_USE_TLS)) {
            options.put(TLS, values.get(PublishingKeys.PROXYSQL_ADMIN_USE_TLS).toString());
        }
        options.put(WRITER, Integer.toString(writer));
        if (reader != 0) {
            options.put(READER, Integer.toString(reader));
        }
        int port = values.get(PublishingKeys.PROXYSQL_ADMIN_PORT);
        return List.of(new ProxyDefinition(
                type(),
                type(),
                ALL_CLUSTERS,
                InstanceKey.parse(host, port).map(InstanceKey::toUriAuthority).orElse(host + ":" + port),
                Optional.empty(),
                values.get(PublishingKeys.PROXYSQL_ADMIN_PASSWORD),
                options));
    }

    @Override
    public Proxy open(ProxyDefinition definition, String clusterAlias, Duration timeout) {
        AdminLogin login = new AdminLogin(
                address(definition).orElseThrow(),
                definition.option(USER).orElse("admin"),
                definition.password(),
                sslMode(definition),
                definition.option(CA_FILE).map(Path::of));
        return new ProxySql(
                new AdminConnection(login, timeout),
                hostgroup(definition, WRITER).orElseThrow(),
                hostgroup(definition, READER),
                !definition.clusters().equals(ALL_CLUSTERS),
                definition.option(ADD_SERVERS).equals(Optional.of("true")));
    }

    private static Optional<InstanceKey> address(ProxyDefinition definition) {
        return InstanceKey.parse(definition.address(), DEFAULT_PORT)
                .filter(key ->
                        key.isValid() && key.port() <= 65535 && !key.host().contains("/"));
    }

    private static SslMode sslMode(ProxyDefinition definition) {
        return definition
                .option(TLS)
                .map(value -> value.equals("true") ? SslMode.REQUIRED : SslMode.DISABLED)
                .orElse(definition.option(CA_FILE).isPresent() ? SslMode.REQUIRED : SslMode.PREFERRED);
    }

    private static OptionalInt hostgroup(ProxyDefinition definition, String option) {
        return definition.option(option).filter(text -> text.matches("[0-9]{1,9}")).stream()
                .mapToInt(Integer::parseInt)
                .findFirst();
    }
}
