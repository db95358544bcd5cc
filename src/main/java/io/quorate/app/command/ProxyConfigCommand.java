package io.quorate.app.command;

import io.quorate.config.Configuration;
import io.quorate.config.keys.ProxyKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import io.quorate.model.Secret;
import io.quorate.setup.FileChanges;
import io.quorate.setup.HaProxyFile;
import io.quorate.setup.KnownProxies;
import io.quorate.setup.ProxyCertificates;
import io.quorate.setup.ProxyCluster;
import io.quorate.setup.ProxySetup;
import io.quorate.setup.SetupFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;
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
            "Prints the HAProxy file or the ProxySQL statements for a cluster and the proxy's other clusters.",
            "The matching Proxies entry goes to standard error."
        })
public final class ProxyConfigCommand implements Callable<Integer> {

    private static final String PASSWORD_VARIABLE = "QUORATE_PROXYSQL_PASSWORD";
    private static final int PROXYSQL_CLIENT_PORT = 6033;
    private static final int DEFAULT_HOSTGROUP = 10;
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

    @Option(
            names = "--port",
            description = "HAProxy's port for writes; reads use the next. Default: the cluster's current port, or 3306."
                    + " With ProxySQL, the port for applications. Default: 6033.")
    private @Nullable Integer port;

    @Option(
            names = "--allow",
            paramLabel = "ADDRESS",
            split = ",",
            description =
                    "Limits HAProxy's control port, which needs a node's certificate, to these IP addresses or networks. Default: the earlier choice, or no limit.")
    private List<String> allowed = List.of();

    @Option(names = "--proxysql", paramLabel = "HOST[:PORT]", split = ",", description = "ProxySQL's admin interfaces.")
    private List<String> proxySqls = List.of();

    @Option(
            names = "--proxysql-user",
            paramLabel = "NAME",
            description = "ProxySQL's admin account. Default: radmin. --save reads the password from "
                    + PASSWORD_VARIABLE + ".")
    private String proxySqlUser = "radmin";

    @Option(
            names = "--hostgroup",
            description =
                    "ProxySQL's hostgroup for writes; reads use the next. Default: the cluster's current one, or 10.")
    private @Nullable Integer hostgroup;

    @Option(
            names = "--save",
            description = "Writes the files to the folder of quorate init, and adds the entry to each node in it.")
    private boolean saves;

    @Mixin
    private SetupOptions setupOptions = new SetupOptions();

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        if (haProxies.isEmpty() == proxySqls.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "Give either --haproxy or --proxysql");
        }
        List<InstanceKey> keys = addresses(servers, InstanceKey.DEFAULT_PORT);
        Optional<SetupFolder> folder = setupOptions.folder();
        Optional<Configuration> configuration = folder.isPresent()
                ? Optional.empty()
                : setupOptions.load(spec.commandLine().getErr());
        KnownProxies known = folder.map(KnownProxies::in)
                .orElseGet(() -> new KnownProxies(
                        configuration
                                .map(values -> values.get(ProxyKeys.PROXIES).values())
                                .orElse(List.of()),
                        folder));
        ProxySetup setup = haProxies.isEmpty()
                ? proxySql(keys, known)
                : haProxy(keys, known, ProxyCertificates.nodeFields(configuration));
        setup.omittedEntries()
                .forEach(name -> spec.commandLine()
                        .getErr()
                        .println("The file has no sections for the entry " + name
                                + " of Proxies. Copy them from HAProxy's current file."));
        PrintWriter out = spec.commandLine().getOut();
        if (saves) {
            save(setup, out);
        } else {
            out.print(setup.configuration());
            out.flush();
            printInstructions(setup, spec.commandLine().getErr());
        }
        out.flush();
        return 0;
    }

    private ProxySetup haProxy(List<InstanceKey> keys, KnownProxies known, Map<String, Object> tlsFields)
            throws IOException {
        requireAbsent("--haproxy", "--hostgroup", "--proxysql-user");
        int reservedPort = HaProxyFile.RUNTIME_API_PORT;
        List<InstanceKey> proxies = addresses(haProxies, reservedPort);
        for (InstanceKey proxy : proxies) {
            require(proxy.port() == reservedPort, "--haproxy takes hosts without ports; use --port for the writes");
            require(!proxy.host().contains(":"), "the file listens on IPv4; give --haproxy a name or an IPv4 address");
        }
        int writerPort = Optional.ofNullable(port)
                .or(() -> known.numberOf(alias, proxies))
                .orElse(InstanceKey.DEFAULT_PORT);
        require(
                writerPort > 0
                        && writerPort < HIGHEST_PORT
                        && writerPort != reservedPort
                        && writerPort + 1 != reservedPort,
                "--port must be from 1 to 65534, and leave " + reservedPort + " to the runtime API");
        for (String address : allowed) {
            require(
                    IPAddress.isValidIPv4(address) || IPAddress.isValidIPv4WithNetmask(address),
                    "--allow " + Printable.escapeLine(address)
                            + " is not an IPv4 address or a network such as 10.0.0.0/24");
        }
        List<String> chosen = allowed.isEmpty() ? known.chosenAddresses(proxies) : allowed;
        return ProxySetup.haProxy(new ProxyCluster(alias, keys, writerPort), proxies, chosen, tlsFields, known);
    }

    private ProxySetup proxySql(List<InstanceKey> keys, KnownProxies known) throws IOException {
        requireAbsent("--proxysql", "--allow");
        List<InstanceKey> proxies = addresses(proxySqls, ProxySetup.PROXYSQL_ADMIN_PORT);
        int writerHostgroup = Optional.ofNullable(hostgroup)
                .or(() -> known.numberOf(alias, proxies))
                .orElse(DEFAULT_HOSTGROUP);
        int clientPort = Objects.requireNonNullElse(port, PROXYSQL_CLIENT_PORT);
        require(writerHostgroup >= 0 && writerHostgroup < 999_999_999, "--hostgroup must be from 0 to 999999998");
        require(clientPort > 0 && clientPort <= HIGHEST_PORT, "--port must be from 1 to 65535");
        require(proxySqlUser.matches("[\\w.@-]+"), "--proxysql-user may have letters, digits, '.', '_', '@' and '-'");
        return ProxySetup.proxySql(
                new ProxyCluster(alias, keys, writerHostgroup), proxies, proxySqlUser, clientPort, known);
    }

    private void save(ProxySetup setup, PrintWriter out) throws IOException, GeneralSecurityException {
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
        if (!result.created().isEmpty()) {
            out.println("Run quorate prepare again, so that the servers admit Quorate's check through the proxy.");
        }
    }

    private void printInstructions(ProxySetup setup, PrintWriter err) {
        err.printf("%nAdd this to every node's configuration:%n%s%n", setup.entriesText());
        setup.addedFieldsText().forEach(err::println);
        if (!haProxies.isEmpty()) {
            err.println("HAProxy needs two files in /etc/haproxy: " + ProxyCertificates.AUTHORITY
                    + " with the authority"
                    + " of the nodes' certificates, and " + ProxyCertificates.IDENTITY + " with a certificate for its"
                    + " host name, followed by the key. With the folder of quorate init, --save issues both.");
        }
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
