package io.quorate.setup;

import io.quorate.config.FileErrors;
import io.quorate.config.keys.ProxyKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The clusters that the proxies already serve. The entries of {@code Proxies} name them, and the set-up folder's files list
 * their servers.
 */
public record KnownProxies(Collection<ProxyDefinition> entries, Optional<SetupFolder> folder) {

    private static final Pattern PROXYSQL_ROW = Pattern.compile("\\((\\d+), '([\\w.:-]+)', (\\d{1,5}),");
    private static final Pattern RUNTIME_API_RULE =
            Pattern.compile("reject unless \\{ src ([\\d./ ]+) }" + HaProxyFile.CHOSEN_MARK);

    public static KnownProxies in(SetupFolder folder) {
        return new KnownProxies(
                folder.requireValid(folder.nodes().get(0))
                        .get(ProxyKeys.PROXIES)
                        .values(),
                Optional.of(folder));
    }

    /** The clusters behind this administrative address, except those of {@link #customEntries}. */
    List<ProxyCluster> clustersAt(InstanceKey proxy) throws IOException {
        List<ProxyCluster> clusters = new ArrayList<>();
        for (ProxyDefinition entry : entriesAt(proxy)) {
            if (!isCustom(entry)) {
                String alias = aliasOf(entry).orElseThrow();
                int number = numberOf(entry).orElseThrow();
                clusters.add(new ProxyCluster(
                        alias,
                        isHaProxy(entry)
                                ? haProxyServers(earlierFile(proxy, ProxySetup.HAPROXY_FILE), alias)
                                : proxySqlServers(earlierFile(proxy, ProxySetup.PROXYSQL_FILE), number),
                        number));
            }
        }
        return clusters;
    }

    /** The entries at this address that a person has written, and for which no file can be generated. */
    List<ProxyDefinition> customEntries(InstanceKey proxy) {
        return entriesAt(proxy).stream().filter(KnownProxies::isCustom).toList();
    }

    /** The port or hostgroup that the cluster already has on one of the proxies. */
    public Optional<Integer> numberOf(String alias, List<InstanceKey> proxies) {
        return proxies.stream()
                .flatMap(proxy -> entriesAt(proxy).stream())
                .filter(entry -> aliasOf(entry).equals(Optional.of(alias)))
                .flatMap(entry -> numberOf(entry).stream())
                .findFirst();
    }

    /** The addresses and networks that an operator has earlier admitted to the runtime API of these HAProxies. */
    public List<String> chosenAddresses(List<InstanceKey> proxies) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (InstanceKey proxy : proxies) {
            RUNTIME_API_RULE
                    .matcher(earlierFile(proxy, ProxySetup.HAPROXY_FILE))
                    .results()
                    .forEach(rule ->
                            addresses.addAll(List.of(rule.group(1).strip().split(" +", -1))));
        }
        return addresses.stream().distinct().toList();
    }

    /** The TLS fields that an entry at this address already has. */
    Optional<Map<String, Object>> tlsFields(InstanceKey proxy) {
        return entriesAt(proxy).stream()
                .filter(entry -> entry.option(ProxyDefinition.CERT_FILE).isPresent())
                .findFirst()
                .map(entry -> {
                    Map<String, Object> fields = new LinkedHashMap<>();
                    ProxyDefinition.TLS_FILES.forEach(
                            field -> entry.option(field).ifPresent(file -> fields.put(field, file)));
                    return fields;
                });
    }

    /** Empty unless the entry names exactly one cluster. */
    static Optional<String> aliasOf(ProxyDefinition entry) {
        return Optional.of(String.join(" ", entry.clusters()).replaceFirst("^alias=", ""))
                .filter(alias -> alias.matches(ProxyCluster.ALIAS_PATTERN));
    }

    static Optional<Integer> numberOf(ProxyDefinition entry) {
        return isHaProxy(entry)
                ? entry.writerAddress().flatMap(ProxyDefinition::parseAddress).map(InstanceKey::port)
                : entry.option("writerHostgroup").map(Integer::valueOf);
    }

    List<ProxyDefinition> entriesAt(InstanceKey proxy) {
        return entries.stream()
                .filter(entry -> InstanceKey.parse(entry.address(), ProxySetup.PROXYSQL_ADMIN_PORT)
                        .equals(Optional.of(proxy)))
                .toList();
    }

    private static boolean isHaProxy(ProxyDefinition entry) {
        return entry.type().equals("haproxy");
    }

    private static boolean isCustom(ProxyDefinition entry) {
        Optional<Integer> number = numberOf(entry);
        return number.isEmpty()
                || aliasOf(entry).isEmpty()
                || (isHaProxy(entry)
                        ? !ProxyDefinition.TLS_FILES.containsAll(entry.options().keySet())
                        : !entry.option("readerHostgroup").equals(Optional.of(Integer.toString(number.get() + 1))));
    }

    /** Empty if there is no such file. */
    private String earlierFile(InstanceKey proxy, String name) throws IOException {
        Optional<Path> file = folder.map(setup -> setup.proxyFiles(proxy.host()).resolve(name))
                .filter(Files::exists);
        return file.isPresent() ? FileErrors.readText(file.get()) : "";
    }

    private static List<InstanceKey> haProxyServers(String text, String alias) {
        return text.lines()
                .map(String::strip)
                .dropWhile(line -> !line.equals("listen " + alias + "_primary"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("listen "))
                .filter(line -> line.matches("server +[\\w.:-]+ .*"))
                .flatMap(line -> ProxyDefinition.parseAddress(line.split(" +", -1)[1]).stream())
                .toList();
    }

    private static List<InstanceKey> proxySqlServers(String text, int hostgroup) {
        return PROXYSQL_ROW
                .matcher(text)
                .results()
                .filter(row -> row.group(1).equals(Integer.toString(hostgroup)))
                .map(row -> new InstanceKey(row.group(2), Integer.parseInt(row.group(3))))
                .distinct()
                .toList();
    }
}
