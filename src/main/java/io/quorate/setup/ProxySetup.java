package io.quorate.setup;

import io.quorate.config.keys.ProxyKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import io.quorate.model.Secret;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one cluster's proxies need, and what the nodes need to control them.
 *
 * @param files the proxies' files by name, the configuration first
 * @param entries the entries of {@code Proxies} by name
 */
public record ProxySetup(String alias, Map<String, String> files, Map<String, Map<String, Object>> entries) {

    private static final String HOLD_SCRIPT = "haproxy-hold.lua";
    private static final int MAX_ENTRY_NAME_LENGTH = 64;

    public ProxySetup {
        if (!alias.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,39}")) {
            throw new IllegalArgumentException("'" + Printable.escapeLine(alias) + "' cannot name a proxy's section."
                    + " Give the cluster's alias first, with up to 40 letters, digits, '.', '_' and '-'");
        }
    }

    public static ProxySetup haProxy(HaProxyFile file, List<String> hosts) throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        files.put("haproxy.cfg", file.text());
        files.put(HOLD_SCRIPT, ShippedFiles.read(HOLD_SCRIPT));
        List<InstanceKey> proxies = hosts.stream()
                .map(host -> new InstanceKey(host, HaProxyFile.RUNTIME_API_PORT))
                .toList();
        return new ProxySetup(
                file.alias(),
                files,
                entries(
                        "haproxy",
                        file.alias(),
                        proxies,
                        proxy -> Map.of(
                                "writerAddress", new InstanceKey(proxy.host(), file.writerPort()).toUriAuthority())));
    }

    /**
     * The rows start offline, so that no replica gets writes before Quorate's first check. Running the statements again
     * leaves existing rows as they are.
     *
     * @param writerHostgroup reads use the next hostgroup
     */
    public static ProxySetup proxySql(
            String alias, List<InstanceKey> servers, List<InstanceKey> proxies, String user, int writerHostgroup) {
        String rows = Stream.of(writerHostgroup, writerHostgroup + 1)
                .flatMap(hostgroup -> servers.stream()
                        .map(server ->
                                "  (%d, '%s', %d, 'OFFLINE_HARD')".formatted(hostgroup, server.host(), server.port())))
                .collect(Collectors.joining(",\n"));
        String statements = """
                INSERT OR IGNORE INTO mysql_servers (hostgroup_id, hostname, port, status) VALUES
                %s;
                LOAD MYSQL SERVERS TO RUNTIME;
                SAVE MYSQL SERVERS TO DISK;
                """.formatted(rows);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("user", user);
        fields.put("password", "${file:/etc/quorate/" + passwordFile(alias) + "}");
        fields.put("writerHostgroup", writerHostgroup);
        fields.put("readerHostgroup", writerHostgroup + 1);
        return new ProxySetup(
                alias, Map.of("proxysql.sql", statements), entries("proxysql", alias, proxies, proxy -> fields));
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

    public String configuration() {
        return files.values().iterator().next();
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
        files.forEach((name, text) -> changes.put(folder.proxyFiles(alias).resolve(name), text));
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
}
