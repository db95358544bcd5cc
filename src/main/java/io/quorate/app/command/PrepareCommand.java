package io.quorate.app.command;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.WriteProbeTable;
import io.quorate.app.settings.MySqlSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.NodeAddress;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DrillKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProxyKeys;
import io.quorate.config.keys.PseudoGtidKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.ServerGrant;
import io.quorate.model.ServerGrant.Feature;
import io.quorate.model.ServerGrant.Scope;
import io.quorate.model.TableName;
import io.quorate.setup.FileChanges;
import io.quorate.setup.ServerCertificates;
import io.quorate.setup.SetupFolder;
import io.quorate.setup.SshCopies;
import io.quorate.setup.prepare.Goal;
import io.quorate.setup.prepare.KnownHosts;
import io.quorate.setup.prepare.Preparation;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate prepare}: turns the command line and the configuration into a {@link Goal}, and runs it. */
@Command(
        name = "prepare",
        mixinStandardHelpOptions = true,
        description = "Gives MySQL servers the accounts, grants and settings that Quorate needs.",
        footer = {
            "",
            "The administrator's password comes from " + AdminOptions.PASSWORD_VARIABLE + " or a prompt.",
            "Exit codes: 0 prepared, 1 failed, 2 wrong usage, 3 something remains to do."
        })
public final class PrepareCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Mixin
    private SetupOptions setup = new SetupOptions();

    @Parameters(
            paramLabel = "HOST[:PORT][=DATACENTER]",
            arity = "1..*",
            description = "The servers, as the nodes and the other servers reach them.")
    private List<String> hosts = List.of();

    @Mixin
    private AdminOptions admin = new AdminOptions();

    @Option(names = "--replicate", description = "Make empty servers replicas of the first one.")
    private boolean replicates;

    @Option(names = "--enable-gtids", description = "Enable GTIDs on servers that are in use.")
    private boolean enablesGtids;

    @Option(
            names = "--parallel-apply",
            description = "Set up parallel apply also on servers that are in use or need no restart otherwise.")
    private boolean appliesInParallel;

    @Option(
            names = "--with",
            paramLabel = "FEATURE",
            split = ",",
            completionCandidates = FeatureLabels.class,
            description = "Also grant what these features need: ${COMPLETION-CANDIDATES}.")
    private List<String> addedFeatures = List.of();

    @Option(names = "--without", paramLabel = "FEATURE", split = ",", description = "Grant nothing for these features.")
    private List<String> omittedFeatures = List.of();

    @Option(
            names = "--account-host",
            paramLabel = "PATTERN",
            split = ",",
            description =
                    "The hosts of Quorate's account: the nodes, the proxies and, for clones, the servers. Default: the addresses of those that the configuration names.")
    private List<String> accountHosts = List.of();

    @Option(
            names = "--replication-host",
            paramLabel = "PATTERN",
            split = ",",
            description =
                    "The hosts of the replication account: the servers. Default: the addresses of the named servers.")
    private List<String> replicationHosts = List.of();

    @Option(
            names = "--option-files",
            paramLabel = "DIR",
            description =
                    "The folder for the servers' option files. Default: in the set-up folder, or ./quorate-servers.")
    private Optional<Path> optionFiles = Optional.empty();

    @Option(names = "--dry-run", description = "Show the SQL and the option files, and change nothing.")
    private boolean isDryRun;

    @Option(names = "--yes", description = "Apply the changes without asking.")
    private boolean isConfirmed;

    private boolean isDeclined;

    private final Map<String, String> environment;
    private final Optional<Console> terminal;

    public PrepareCommand() {
        this(System.getenv(), Terminals.console());
    }

    public PrepareCommand(Map<String, String> environment, Optional<Console> terminal) {
        this.environment = environment;
        this.terminal = terminal;
    }

    /** The names that {@code --with} and {@code --without} accept. */
    static final class FeatureLabels implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(Feature.values()).skip(1).map(Feature::label).iterator();
        }
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        PrintWriter err = spec.commandLine().getErr();
        Optional<Configuration> config = setup.load(err);
        if (config.isEmpty()) {
            return Preparation.Outcome.FAILED.exitCode;
        }
        MySqlSettings settings = MySqlSettingsMapper.settings(config.get());
        Goal goal = goal(config.get(), settings);
        DataCenterDialog dataCenters;
        try {
            dataCenters = new DataCenterDialog(hosts, goal.servers(), config.get(), settings.probing());
            terminal.filter(console -> !isConfirmed && !isDryRun).ifPresent(dataCenters::ask);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        PrintWriter out = spec.commandLine().getOut();
        Preparation preparation = new Preparation(
                goal, optionFiles.orElseGet(setup::optionFiles), new ServerCertificates(setup.folder()), out, err);
        Preparation.Outcome outcome = preparation.run(settings, admin.account(environment, terminal), this::confirm);
        if (outcome != Preparation.Outcome.FAILED && !isDryRun && !isDeclined) {
            dataCenters.save(setup.folder(), out);
            if (preparation.hasMariaDb() && setup.folder().isPresent()) {
                setUpCopies(new SshCopies(setup.folder().get()), config.get(), out);
            }
            out.flush();
        }
        return outcome.exitCode;
    }

    private static void setUpCopies(SshCopies copies, Configuration config, PrintWriter out) throws IOException {
        List<Path> missing = copies.missingFiles();
        if (missing.isEmpty()) {
            FileChanges.Result result = copies.save();
            if (!result.created().isEmpty() || !result.replaced().isEmpty()) {
                out.println();
                result.replacementNotice().forEach(out::println);
                out.println("The nodes' files now let them rebuild a server over SSH. If the nodes are running, copy"
                        + " those files and reload the nodes.");
            }
        } else if (config.hooks(HookPoint.COPY).isEmpty()) {
            out.println("\nNote: The nodes cannot rebuild a MariaDB server, because " + missing.get(0) + " is missing."
                    + " \"Set up production\" in the manual shows how to create it. Then repeat this command.");
        }
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private Goal goal(Configuration config, MySqlSettings settings) {
        List<InstanceKey> servers = hosts.stream()
                .map(host -> InstanceKey.parse(
                                host.split("=", 2)[0], settings.nameResolution().defaultPort())
                        .filter(key -> key.host().matches("[\\w:][\\w.:-]*") && key.port() > 0 && key.port() < 65_536)
                        .orElseThrow(() -> usage("'" + host + "' is not of the form HOST or HOST:PORT")))
                .toList();
        if (Set.copyOf(servers).size() < servers.size()) {
            throw usage("a server is named twice");
        }
        if (replicates && servers.size() < 2) {
            throw usage("--replicate needs the primary and at least one replica");
        }
        Set<Feature> features = features(config);
        Map<ServerGrant, Scope> grants = new EnumMap<>(ServerGrant.class);
        ServerGrant.of(features).forEach(grant -> grants.put(grant, grant.scope()));
        grants.replace(ServerGrant.DRILL, schemaOf(config.get(DrillKeys.TABLE)));
        grants.replace(ServerGrant.WRITE_PROBE, schemaOf(config.get(TopologyKeys.WRITE_PROBE_TABLE)));
        List<String> serverNames = servers.stream().map(InstanceKey::host).toList();
        List<String> clients = nodesAndProxies(config);
        if (features.contains(Feature.CLONE)) {
            // The recipient of a clone logs in to the donor with this account.
            clients.addAll(serverNames);
        }
        Optional<Goal.Account> replicationAccount =
                replicates || !config.get(TopologyKeys.REPLICATION_USER).isEmpty()
                        ? Optional.of(account(
                                config,
                                TopologyKeys.REPLICATION_USER,
                                TopologyKeys.REPLICATION_PASSWORD,
                                replicationHosts,
                                KnownHosts.of(serverNames, servers),
                                Map.of(ServerGrant.REPLICATE, Scope.GLOBAL)))
                        : Optional.empty();
        boolean usesPseudoGtid = features.contains(Feature.PSEUDO_GTID)
                || !config.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN).isEmpty();
        Goal.Gtids withoutFlag = usesPseudoGtid ? Goal.Gtids.LEAVE : Goal.Gtids.REPORT;
        return new Goal(
                servers,
                account(
                        config,
                        TopologyKeys.MYSQL_TOPOLOGY_USER,
                        TopologyKeys.MYSQL_TOPOLOGY_PASSWORD,
                        accountHosts,
                        KnownHosts.of(clients, servers).with(settings.bindAddress()),
                        grants),
                replicationAccount,
                settings.nameResolution().ownName(),
                features.contains(Feature.DURABILITY)
                        && !config.get(DurabilityKeys.DURABILITY).equals("async"),
                enablesGtids ? Goal.Gtids.ENABLE : withoutFlag,
                replicates,
                appliesInParallel,
                WriteProbeTable.parse(config.get(TopologyKeys.WRITE_PROBE_TABLE))
                        .filter(table -> features.contains(Feature.WRITE_PROBE)),
                admin.ssh(),
                settings.tls(),
                addresses(servers),
                config.get(TopologyKeys.USE_SUPER_READ_ONLY));
    }

    /** A node that is not part of a Raft cluster is taken to run on this machine. */
    private List<String> nodesAndProxies(Configuration config) {
        List<String> addresses =
                new ArrayList<>(setup.folder().map(SetupFolder::nodes).orElse(List.of()));
        if (config.get(RaftKeys.RAFT_ENABLED)) {
            addresses.addAll(config.get(RaftKeys.RAFT_NODES));
            config.optionalText(RaftKeys.RAFT_ADVERTISE).ifPresent(addresses::add);
        }
        if (addresses.isEmpty()) {
            addresses.add(KnownHosts.THIS_MACHINE);
        }
        config.get(ProxyKeys.PROXIES).values().forEach(proxy -> addresses.add(proxy.address()));
        config.optionalText(PublishingKeys.PROXYSQL_ADMIN_ADDRESS).ifPresent(addresses::add);
        return addresses.stream()
                .flatMap(address -> NodeAddress.parseWithOptionalNodeId(address, 0).stream())
                .map(NodeAddress::host)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static Map<InstanceKey, String> addresses(List<InstanceKey> servers) {
        Map<InstanceKey, String> addresses = new HashMap<>();
        servers.forEach(server -> KnownHosts.of(List.of(server.host()), servers).addresses().stream()
                .min(Comparator.comparing(address -> address.contains(":")))
                .ifPresent(address -> addresses.put(server, address)));
        return addresses;
    }

    private static Scope schemaOf(String table) {
        return Scope.ofSchema(TableName.parse(table).orElseThrow().schema());
    }

    private Goal.Account account(
            Configuration config,
            Key<String> user,
            Key<Secret> password,
            List<String> patterns,
            KnownHosts knownHosts,
            Map<ServerGrant, Scope> grants) {
        if (config.get(user).isEmpty() || config.get(password).isEmpty()) {
            throw usage("the configuration must set " + user.name() + " and " + password.name()
                    + "; name it with --setup or --config");
        }
        if (!patterns.stream().allMatch(pattern -> pattern.matches("[\\w.:%/-]+"))) {
            throw usage("'" + String.join(",", patterns) + "' is not a list of hosts such as 10.0.0.%,db1.example.com");
        }
        // The server stores host names in lower case.
        List<String> lowerCasePatterns = patterns.stream()
                .map(pattern -> pattern.toLowerCase(Locale.ROOT))
                .toList();
        return new Goal.Account(
                config.get(user), config.get(password), password.name(), lowerCasePatterns, knownHosts, grants);
    }

    private Set<Feature> features(Configuration config) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            boolean isConfigured = switch (feature) {
                case CORE, DRILLS, RESTARTS, PASSWORDS -> true;
                case EVENTS -> config.get(RecoveryKeys.MOVE_SCHEDULED_EVENTS);
                case DURABILITY -> !config.get(DurabilityKeys.DURABILITY).equals("unmanaged");
                case WRITE_PROBE -> config.get(TopologyKeys.WRITE_PROBE_SECONDS) > 0;
                case RELAX_SYNCING -> config.get(RecoveryKeys.RELAX_SYNCING_DURING_CATCH_UP);
                case PSEUDO_GTID -> config.get(PseudoGtidKeys.AUTO_PSEUDO_GTID);
                case CLONE ->
                    Set.of("rebuild", "rewind").contains(config.get(RecoveryKeys.AUTOMATIC_REJOIN))
                            || config.isSetByUser(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY);
                case REWIND -> config.get(RecoveryKeys.AUTOMATIC_REJOIN).equals("rewind");
                case ADMIN_INTERFACE -> false;
            };
            if (isConfigured) {
                features.add(feature);
            }
        }
        addedFeatures.forEach(label -> features.add(feature(label)));
        omittedFeatures.forEach(label -> features.remove(feature(label)));
        return features;
    }

    private Feature feature(String label) {
        return Arrays.stream(Feature.values())
                .filter(feature -> feature != Feature.CORE && feature.label().equals(label))
                .findFirst()
                .orElseThrow(() -> usage(
                        "'" + label + "' is not a feature; choose from " + String.join(", ", new FeatureLabels())));
    }

    private boolean confirm() {
        boolean isAccepted = !isDryRun
                && (isConfirmed
                        || terminal.map(console -> console.readLine("%nApply these changes? [y/N] "))
                                .filter(answer -> answer.strip().matches("(?i)y|yes"))
                                .isPresent());
        if (!isAccepted) {
            String hint =
                    terminal.isPresent() ? "" : " There is no terminal to ask on; add --yes to apply the changes.";
            spec.commandLine().getOut().println("\nNothing was changed." + (isDryRun ? " This was a dry run." : hint));
        }
        isDeclined = !isAccepted;
        return isAccepted;
    }
}
