package io.quorate.app.command;

import io.quorate.config.Configuration;
import io.quorate.config.NodeAddress;
import io.quorate.config.keys.RaftKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import io.quorate.model.Secret;
import io.quorate.setup.FileChanges;
import io.quorate.setup.HaProxyFile;
import io.quorate.setup.ProxySetup;
import io.quorate.setup.SetupFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.bouncycastle.util.IPAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate proxy-config}. It contacts no server and no proxy. */
@Command(
        name = "proxy-config",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Prints a cluster's HAProxy file or ProxySQL statements.",
            "The matching Proxies entry goes to standard error."
        })
public final class ProxyConfigCommand implements Callable<Integer> {

    private static final String PASSWORD_VARIABLE = "QUORATE_PROXYSQL_PASSWORD";
    private static final int PROXYSQL_ADMIN_PORT = 6032;
    private static final int HIGHEST_PORT = 65_535;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "ALIAS", description = "The cluster's alias.")
    private String alias = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "SERVER",
            description = "Each MySQL server as HOST[:PORT], named as in quorate prepare.")
    private List<String> servers = List.of();

    @Option(names = "--haproxy", paramLabel = "HOST", split = ",", description = "The HAProxy hosts.")
    private List<String> haProxies = List.of();

    @Option(names = "--port", description = "HAProxy's port for writes; reads use the next. Default: 3306.")
    private int port = InstanceKey.DEFAULT_PORT;

    @Option(
            names = "--allow",
            paramLabel = "ADDRESS",
            split = ",",
            description = "The IP addresses or networks that may control HAProxy. Default: the nodes' addresses.")
    private List<String> allowed = List.of();

    @Option(names = "--proxysql", paramLabel = "HOST[:PORT]", split = ",", description = "ProxySQL's admin interfaces.")
    private List<String> proxySqls = List.of();

    @Option(
            names = "--proxysql-user",
            paramLabel = "NAME",
            description = "ProxySQL's admin account. Default: radmin. --save reads the password from "
                    + PASSWORD_VARIABLE + ".")
    private String proxySqlUser = "radmin";

    @Option(names = "--hostgroup", description = "ProxySQL's hostgroup for writes; reads use the next. Default: 10.")
    private int hostgroup = 10;

    @Option(
            names = "--save",
            description = "Writes the files to the folder of quorate init, and adds the entry to each node in it.")
    private boolean saves;

    @Mixin
    private SetupOptions setupOptions = new SetupOptions();

    @Override
    public Integer call() throws IOException {
        if (haProxies.isEmpty() == proxySqls.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "Give either --haproxy or --proxysql");
        }
        List<InstanceKey> keys = addresses(servers, InstanceKey.DEFAULT_PORT);
        ProxySetup setup = haProxies.isEmpty() ? proxySql(keys) : haProxy(keys);
        PrintWriter out = spec.commandLine().getOut();
        if (saves) {
            save(setup, out);
        } else {
            out.print(setup.configuration());
            out.flush();
            spec.commandLine().getErr().printf("%nAdd this to every node's configuration:%n%s%n", setup.entriesText());
        }
        out.flush();
        return 0;
    }

    private ProxySetup haProxy(List<InstanceKey> keys) throws IOException {
        requireAbsent("--haproxy", "--hostgroup", "--proxysql-user");
        int reservedPort = HaProxyFile.RUNTIME_API_PORT;
        require(
                port > 0 && port < HIGHEST_PORT && port != reservedPort && port + 1 != reservedPort,
                "--port must be from 1 to 65534, and leave " + reservedPort + " to the runtime API");
        List<String> hosts = new ArrayList<>();
        for (InstanceKey proxy : addresses(haProxies, reservedPort)) {
            require(proxy.port() == reservedPort, "--haproxy takes hosts without ports; use --port for the writes");
            require(
                    keys.stream()
                            .noneMatch(key ->
                                    key.host().equals(proxy.host()) && (key.port() == port || key.port() == port + 1)),
                    "MySQL already uses HAProxy's port on " + proxy.host() + "; choose another with --port");
            require(!proxy.host().contains(":"), "the file listens on IPv4; give --haproxy a name or an IPv4 address");
            hosts.add(proxy.host());
        }
        for (String address : allowed) {
            require(
                    IPAddress.isValidIPv4(address) || IPAddress.isValidIPv4WithNetmask(address),
                    "--allow " + Printable.escapeLine(address)
                            + " is not an IPv4 address or a network such as 10.0.0.0/24");
        }
        return ProxySetup.haProxy(
                new HaProxyFile(alias, keys, port, allowed.isEmpty() ? nodeAddresses() : allowed), hosts);
    }

    private ProxySetup proxySql(List<InstanceKey> keys) {
        requireAbsent("--proxysql", "--port", "--allow");
        require(hostgroup >= 0 && hostgroup < 999_999_999, "--hostgroup must be from 0 to 999999998");
        require(proxySqlUser.matches("[\\w.@-]+"), "--proxysql-user may have letters, digits, '.', '_', '@' and '-'");
        return ProxySetup.proxySql(alias, keys, addresses(proxySqls, PROXYSQL_ADMIN_PORT), proxySqlUser, hostgroup);
    }

    private void save(ProxySetup setup, PrintWriter out) throws IOException {
        SetupFolder folder = setupOptions
                .folder()
                .orElseThrow(() -> new IllegalArgumentException(
                        "--save needs the folder of quorate init; name it with --setup, or leave --save out"));
        String password = proxySqls.isEmpty() ? "" : System.getenv().getOrDefault(PASSWORD_VARIABLE, "");
        require(
                proxySqls.isEmpty() || !password.isBlank(),
                "set " + PASSWORD_VARIABLE + " to the password of ProxySQL's admin account " + proxySqlUser);
        FileChanges.Result result = setup.save(folder, Secret.of(password));
        result.created().forEach(file -> out.println("Wrote " + file));
        result.replacementNotice().forEach(out::println);
        out.println(
                result.created().isEmpty() && result.replaced().isEmpty()
                        ? "The files are up to date."
                        : "Install these files on the proxies and the nodes, and reload those that are running.");
    }

    /** Resolved now, because HAProxy would refuse to start whenever a node's name does not resolve. */
    private List<String> nodeAddresses() {
        List<String> addresses = new ArrayList<>();
        for (String node : setupOptions.folder().map(SetupFolder::nodes).orElseGet(this::configuredNodes)) {
            List<String> found;
            try {
                found = Stream.of(InetAddress.getAllByName(node))
                        .filter(address -> !address.isLoopbackAddress())
                        .map(InetAddress::getHostAddress)
                        .filter(IPAddress::isValidIPv4)
                        .toList();
            } catch (UnknownHostException e) {
                found = List.of();
            }
            require(
                    !found.isEmpty(),
                    "the node " + node + " has no IPv4 address here that HAProxy could see; give the nodes' addresses"
                            + " with --allow");
            addresses.addAll(found);
        }
        require(!addresses.isEmpty(), "the nodes are unknown; use --setup, --config or --allow");
        return addresses.stream().distinct().sorted().toList();
    }

    private List<String> configuredNodes() {
        Optional<Configuration> configuration =
                setupOptions.load(spec.commandLine().getErr());
        return configuration.stream()
                .flatMap(values -> values.get(RaftKeys.RAFT_NODES).stream())
                .flatMap(entry -> NodeAddress.parseWithOptionalNodeId(entry, 0).stream())
                .map(NodeAddress::host)
                .toList();
    }

    /** The hosts have no character with a meaning in HAProxy's configuration or in SQL. */
    private static List<InstanceKey> addresses(List<String> texts, int defaultPort) {
        List<InstanceKey> keys = new ArrayList<>();
        for (String text : texts) {
            InstanceKey key = InstanceKey.parse(text, defaultPort)
                    .filter(parsed -> parsed.host().matches("[A-Za-z0-9:][\\w.:-]*")
                            && parsed.port() > 0
                            && parsed.port() <= HIGHEST_PORT)
                    .orElseThrow(() -> new IllegalArgumentException(
                            "'" + Printable.escapeLine(text) + "' is not an address; write HOST or HOST:PORT"));
            require(!keys.contains(key), text + " is named twice; name it once");
            keys.add(key);
        }
        return keys;
    }

    private void requireAbsent(String kind, String... options) {
        for (String option : options) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new ParameterException(spec.commandLine(), option + " has no effect with " + kind);
            }
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
