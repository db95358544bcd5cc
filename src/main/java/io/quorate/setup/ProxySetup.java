package io.quorate.setup;

import io.quorate.config.keys.ProxyKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyDefinition;
import java.io.IOException;
import java.nio.file.Path;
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
 * @param omittedEntries the names of the proxies' hand-written entries, which the files do not cover
 */
public record ProxySetup(
        String alias,
        Map<String, ProxyFiles> proxies,
        Map<String, Map<String, Object>> entries,
        List<String> omittedEntries) {

    /** @param byName the configuration first */
    public record ProxyFiles(List<ProxyCluster> clusters, Map<String, String> byName) {}

    public static final int PROXYSQL_ADMIN_PORT = 6032;

    static final String HAPROXY_FILE = "haproxy.cfg";
    static final String PROXYSQL_FILE = "proxysql.sql";

    private static final String HOLD_SCRIPT = "haproxy-hold.lua";
    private static final int MAX_ENTRY_NAME_LENGTH = 64;

    /** @param addresses the proxies' runtime APIs */
    public static ProxySetup haProxy(
            ProxyCluster cluster, List<InstanceKey> addresses, HaProxyFile.Access access, KnownProxies known)
            throws IOException {
        Map<String, ProxyFiles> proxies = new LinkedHashMap<>();
        for (InstanceKey proxy : addresses) {
            List<ProxyCluster> clusters = clustersOf(proxy, cluster, known, "port");
            requireNoServerOnItsPorts(proxy.host(), clusters);
            Map<String, String> files = new LinkedHashMap<>();
            files.put(HAPROXY_FILE, new HaProxyFile(clusters, access).text());
            files.put(HOLD_SCRIPT, ShippedFiles.read(HOLD_SCRIPT));
            proxies.put(proxy.host(), new ProxyFiles(clusters, files));
        }
        return new ProxySetup(
                cluster.alias(),
                proxies,
                entries("haproxy", cluster.alias(), addresses, proxy -> writerAddress(proxy, cluster.number())),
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
                cluster.alias(), proxies, entries("proxysql", cluster.alias(), addresses, fieldsOf), List.of());
    }

    /**
     * The rows start offline, so that no replica gets writes before Quorate's first check. They are not {@code OFFLINE_HARD},
     * because ProxySQL Cluster drops such rows. Running the statements again leaves existing rows as they are.
     */
    private static String proxySqlStatements(List<ProxyCluster> clusters) {
        String rows = clusters.stream()
                .flatMap(cluster -> Stream.of(cluster.number(), cluster.number() + 1)
                        .flatMap(hostgroup -> cluster.servers().stream()
                                .map(server -> "  (%d, '%s', %d, 'OFFLINE_SOFT')"
                                        .formatted(hostgroup, server.host(), server.port()))))
                .collect(Collectors.joining(",\n"));
        return """
                INSERT OR IGNORE INTO mysql_servers (hostgroup_id, hostname, port, status) VALUES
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

    /**
     * Writes the proxies' files, and adds the entries to every node's configuration.
     *
     * @param password ProxySQL's admin password; empty for HAProxy
     */
    public FileChanges.Result save(SetupFolder folder, Secret password) throws IOException {
        FileChanges changes = new FileChanges(folder);
        // Scripts written for a released version copy the folder of a cluster, so that must not drop the other
        // clusters.
        proxies.values().stream()
                .sorted(Comparator.comparingInt(files -> files.clusters().size()))
                .forEach(files ->
                        files.clusters().forEach(cluster -> put(files, folder.proxyFiles(cluster.alias()), changes)));
        proxies.forEach((host, files) -> put(files, folder.proxyFiles(host), changes));
        for (String node : folder.nodes()) {
            folder.requireValid(node);
            if (!password.reveal().isEmpty()) {
                changes.put(folder.nodeFiles(node).resolve(passwordFile(alias)), password.reveal() + "\n");
            }
            ConfigText text = ConfigText.read(folder.configuration(node));
            for (Map.Entry<String, Map<String, Object>> entry : entries.entrySet()) {
                text = text.withEntry(ProxyKeys.PROXIES, entry.getKey(), entry.getValue());
            }
            changes.put(folder.configuration(node), text.text());
        }
        return changes.write();
    }

    private static void put(ProxyFiles files, Path target, FileChanges changes) {
        files.byName().forEach((name, text) -> changes.put(target.resolve(name), text));
    }
}
