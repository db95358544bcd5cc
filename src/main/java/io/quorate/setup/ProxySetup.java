package io.quorate.setup;

import io.quorate.config.keys.ProxyKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyDefinition;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one cluster's proxies need, and what the nodes need to control them. A proxy's files cover all its clusters.
 *
 * @param proxies by host
 * @param entries this cluster's entries of {@code Proxies}, by name
 * @param addedFields the TLS fields that the other entries of these HAProxies still lack, by the entry's name
 * @param omittedEntries the names of the proxies' hand-written entries, which the files do not cover
 */
public record ProxySetup(
        String alias,
        Map<String, ProxyFiles> proxies,
        Map<String, Map<String, Object>> entries,
        Map<String, Map<String, Object>> addedFields,
        List<String> omittedEntries) {

    /** @param byName the configuration first */
    public record ProxyFiles(List<ProxyCluster> clusters, Map<String, String> byName) {}

    public static final int PROXYSQL_ADMIN_PORT = 6032;

    static final String HAPROXY_FILE = "haproxy.cfg";
    static final String PROXYSQL_FILE = "proxysql.sql";

    private static final String HOLD_SCRIPT = "haproxy-hold.lua";
    private static final int MAX_ENTRY_NAME_LENGTH = 64;

    /**
     * @param addresses the proxies' runtime APIs
     * @param allowed see {@link HaProxyFile}
     * @param tlsFields for a proxy whose entries have none yet
     */
    public static ProxySetup haProxy(
            ProxyCluster cluster,
            List<InstanceKey> addresses,
            List<String> allowed,
            Map<String, Object> tlsFields,
            KnownProxies known)
            throws IOException {
        Map<String, ProxyFiles> proxies = new LinkedHashMap<>();
        for (InstanceKey proxy : addresses) {
            List<ProxyCluster> clusters = clustersOf(proxy, cluster, known, "port");
            requireNoServerOnItsPorts(proxy.host(), clusters);
            Map<String, String> files = new LinkedHashMap<>();
            files.put(HAPROXY_FILE, new HaProxyFile(clusters, allowed).text());
            files.put(HOLD_SCRIPT, ShippedFiles.read(HOLD_SCRIPT));
            proxies.put(proxy.host(), new ProxyFiles(clusters, files));
        }
        Map<String, Map<String, Object>> entries = entries("haproxy", cluster.alias(), addresses, proxy -> {
            Map<String, Object> fields = new LinkedHashMap<>(writerAddress(proxy, cluster.number()));
            fields.putAll(known.tlsFields(proxy).orElse(tlsFields));
            return fields;
        });
        Map<String, Map<String, Object>> addedFields = new LinkedHashMap<>();
        for (InstanceKey proxy : addresses) {
            known.entriesAt(proxy).stream()
                    .filter(entry -> !entries.containsKey(entry.name())
                            && entry.option(ProxyDefinition.CERT_FILE).isEmpty())
                    .forEach(entry ->
                            addedFields.put(entry.name(), known.tlsFields(proxy).orElse(tlsFields)));
        }
        return new ProxySetup(
                cluster.alias(),
                proxies,
                entries,
                addedFields,
                addresses.stream()
                        .flatMap(proxy -> known.customEntries(proxy).stream())
                        .map(ProxyDefinition::name)
                        .toList());
    }

    private static void requireNoServerOnItsPorts(String host, List<ProxyCluster> clusters) {
        boolean isTaken = clusters.stream()
                .flatMap(cluster -> cluster.servers().stream())
                .anyMatch(server -> server.host().equals(host)
                        && clusters.stream().anyMatch(cluster -> cluster.uses(server.port())));
        if (isTaken) {
            throw new IllegalArgumentException(
                    "MySQL already uses HAProxy's port on " + host + "; choose another with --port");
        }
    }

    /** @param clientPort where applications connect */
    public static ProxySetup proxySql(
            ProxyCluster cluster, List<InstanceKey> addresses, String user, int clientPort, KnownProxies known)
            throws IOException {
        Map<String, ProxyFiles> proxies = new LinkedHashMap<>();
        for (InstanceKey proxy : addresses) {
            List<ProxyCluster> clusters = clustersOf(proxy, cluster, known, "hostgroup");
            proxies.put(proxy.host(), new ProxyFiles(clusters, Map.of(PROXYSQL_FILE, proxySqlStatements(clusters))));
        }
        Function<InstanceKey, Map<String, Object>> fieldsOf = proxy -> {
            Map<String, Object> fields = new LinkedHashMap<>(writerAddress(proxy, clientPort));
            fields.put("user", user);
            fields.put("password", "${file:/etc/quorate/" + passwordFile(cluster.alias()) + "}");
            fields.put("writerHostgroup", cluster.number());
            fields.put("readerHostgroup", cluster.number() + 1);
            fields.put("addServers", true);
            return fields;
        };
        return new ProxySetup(
                cluster.alias(),
                proxies,
                entries("proxysql", cluster.alias(), addresses, fieldsOf),
                Map.of(),
                List.of());
    }

    /**
     * The rows start offline, so that no replica gets writes before Quorate's first check. They are not {@code OFFLINE_HARD},
     * because ProxySQL Cluster drops such rows. Running the statements again leaves existing rows as they are.
     */
    private static String proxySqlStatements(List<ProxyCluster> clusters) {
        String rows = clusters.stream()
                .flatMap(cluster -> Stream.of(cluster.number(), cluster.number() + 1)
                        .flatMap(hostgroup -> cluster.servers().stream()
                                .map(server -> "  (%d, '%s', %d, 'OFFLINE_SOFT', 1)"
                                        .formatted(hostgroup, server.host(), server.port()))))
                .collect(Collectors.joining(",\n"));
        return """
                INSERT OR IGNORE INTO mysql_servers (hostgroup_id, hostname, port, status, use_ssl) VALUES
                %s;
                LOAD MYSQL SERVERS TO RUNTIME;
                SAVE MYSQL SERVERS TO DISK;
                """.formatted(rows);
    }

    private static Map<String, Object> writerAddress(InstanceKey proxy, int port) {
        return Map.of("writerAddress", new InstanceKey(proxy.host(), port).toUriAuthority());
    }

    /**
     * The cluster and the proxy's other clusters, sorted by their numbers.
     *
     * @param option what the number is
     */
    private static List<ProxyCluster> clustersOf(
            InstanceKey proxy, ProxyCluster cluster, KnownProxies known, String option) throws IOException {
        List<ProxyCluster> clusters = new ArrayList<>(known.clustersAt(proxy));
        clusters.removeIf(other -> other.alias().equals(cluster.alias()));
        Map<Integer, String> owners = new TreeMap<>();
        clusters.forEach(other -> owners.put(other.number(), "the cluster " + other.alias()));
        known.customEntries(proxy).stream()
                .filter(entry -> !KnownProxies.aliasOf(entry).equals(Optional.of(cluster.alias())))
                .forEach(entry -> KnownProxies.numberOf(entry)
                        .ifPresent(number -> owners.put(number, "the entry " + entry.name())));
        owners.forEach((number, owner) -> {
            if (cluster.uses(number) || cluster.uses(number + 1)) {
                throw new IllegalArgumentException("%s already has the %ss %d and %d on %s; add for example --%s %d"
                        .formatted(
                                owner,
                                option,
                                number,
                                number + 1,
                                proxy.host(),
                                option,
                                Collections.max(owners.keySet()) + 2));
            }
        });
        clusters.add(cluster);
        clusters.sort(Comparator.comparingInt(ProxyCluster::number));
        return clusters;
    }

    private static String passwordFile(String alias) {
        return "proxysql-" + alias + "-password";
    }

    private static Map<String, Map<String, Object>> entries(
            String type,
            String alias,
            List<InstanceKey> proxies,
            Function<InstanceKey, Map<String, Object>> otherFields) {
        Map<String, Map<String, Object>> entries = new LinkedHashMap<>();
        for (InstanceKey proxy : proxies) {
            Map<String, Object> entry = new LinkedHashMap<>();
            entry.put("type", type);
            entry.put("clusters", List.of(alias));
            entry.put("address", proxy.toUriAuthority());
            entry.putAll(otherFields.apply(proxy));
            String fullName = alias + "-" + proxy.host().replace(':', '-');
            String name = fullName.substring(0, Math.min(fullName.length(), MAX_ENTRY_NAME_LENGTH));
            if (entries.put(name, entry) != null) {
                throw new IllegalArgumentException("two proxies would have the entry " + name
                        + "; name each host once, and by its IP address if its name is long");
            }
        }
        return entries;
    }

    /** @throws IllegalArgumentException if the proxies need different files */
    public String configuration() {
        if (proxies.values().stream().distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "these proxies serve different clusters; name one at a time, or use --save");
        }
        return proxies.values().iterator().next().byName().values().iterator().next();
    }

    /** The key {@code Proxies} with these entries, as it stands in a configuration file. */
    public String entriesText() {
        return entries.entrySet().stream()
                .map(entry -> "  " + ConfigText.json(entry.getKey()) + ": " + ConfigText.json(entry.getValue()))
                .collect(Collectors.joining(",\n", "\"" + ProxyKeys.PROXIES.name() + "\": {\n", "\n}"));
    }

    /** One line for each entry that needs further fields. */
    public List<String> addedFieldsText() {
        return addedFields.entrySet().stream()
                .map(entry ->
                        "Add these fields to the entry " + entry.getKey() + ": " + ConfigText.json(entry.getValue()))
                .toList();
    }

    /**
     * Writes the proxies' files, and adds the entries to every node's configuration.
     *
     * @param password ProxySQL's admin password; empty for HAProxy
     */
    public FileChanges.Result save(SetupFolder folder, Secret password) throws IOException, GeneralSecurityException {
        FileChanges changes = new FileChanges(folder);
        List<String> haProxies = new ArrayList<>();
        proxies.forEach((host, files) -> {
            files.byName()
                    .forEach((name, text) -> changes.put(folder.proxyFiles(host).resolve(name), text));
            if (files.byName().containsKey(HAPROXY_FILE)) {
                haProxies.add(host);
            }
        });
        ProxyCertificates.createMissing(folder, haProxies, Instant.now(), changes);
        for (String node : folder.nodes()) {
            Map<String, ProxyDefinition> existing = folder.requireValid(node).get(ProxyKeys.PROXIES);
            if (!password.reveal().isEmpty()) {
                changes.put(folder.nodeFiles(node).resolve(passwordFile(alias)), password.reveal() + "\n");
            }
            ConfigText text = ConfigText.read(folder.configuration(node));
            for (Map.Entry<String, Map<String, Object>> entry : entries.entrySet()) {
                text = text.withEntry(ProxyKeys.PROXIES, entry.getKey(), entry.getValue());
            }
            for (String name : existing.keySet()) {
                for (Map.Entry<String, Object> field :
                        addedFields.getOrDefault(name, Map.of()).entrySet()) {
                    text = text.withField(ProxyKeys.PROXIES, name, field.getKey(), field.getValue());
                }
            }
            changes.put(folder.configuration(node), text.text());
        }
        return changes.write();
    }
}
