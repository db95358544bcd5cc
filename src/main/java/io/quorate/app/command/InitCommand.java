package io.quorate.app.command;

import io.quorate.app.settings.Features;
import io.quorate.base.text.ShellWord;
import io.quorate.config.FileErrors;
import io.quorate.model.Secret;
import io.quorate.model.alerts.ReceiverType;
import io.quorate.setup.AlertTarget;
import io.quorate.setup.FileChanges;
import io.quorate.setup.Installation;
import io.quorate.setup.NewInstallation;
import io.quorate.setup.NewInstallation.OnTooFewReplicas;
import io.quorate.setup.NodeName;
import io.quorate.setup.ProxyCertificates;
import io.quorate.setup.ServerPlaces;
import io.quorate.setup.SetupFolder;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate init}. Secrets are read from files or the terminal, because other users can see a command line. */
@Command(
        name = "init",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Writes the configuration, certificates and secrets of each node.",
            "Without a NODE, asks on the terminal."
        })
public final class InitCommand implements Callable<Integer> {

    private static final List<String> FIRST_RUN_OPTIONS = List.of(
            "--admin",
            "--mysql-user",
            "--mysql-password-file",
            "--on-too-few-replicas",
            "--alertmanager",
            "--slack-url-file",
            "--pagerduty-key-file");

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Parameters(paramLabel = "NODE", arity = "0..*", description = "A node's host name or address, or NAME=DATACENTER.")
    private List<String> nodes = List.of();

    @Option(names = "--setup", paramLabel = "DIR", description = "The folder to write. Default: ./${DEFAULT-VALUE}.")
    private Path setup = Path.of(SetupFolder.DEFAULT_NAME);

    @Option(names = "--admin", paramLabel = "NAME", description = "The first admin. Default: ${DEFAULT-VALUE}.")
    private String admin = "admin";

    @Option(
            names = "--extra-name",
            paramLabel = "NAME",
            description = "Another name for the certificates, such as a load balancer's. Can be repeated.")
    private List<String> extraNames = List.of();

    @Option(names = "--mysql-user", paramLabel = "NAME", description = "Quorate's MySQL account. Default: quorate.")
    private String mysqlUser = "quorate";

    @Option(
            names = "--mysql-password-file",
            paramLabel = "FILE",
            description = "The password, if that account already exists. Default: a new password.")
    private Optional<Path> mysqlPasswordFile = Optional.empty();

    @Option(
            names = "--on-too-few-replicas",
            paramLabel = "block|continue",
            description = "Whether commits wait while no replica can acknowledge them. Default: ask, or block.")
    private Optional<OnTooFewReplicas> onTooFewReplicas = Optional.empty();

    @Option(names = "--alertmanager", paramLabel = "URL", description = "Sends alerts to this Alertmanager.")
    private Optional<String> alertmanager = Optional.empty();

    @Option(names = "--slack-url-file", paramLabel = "FILE", description = "Sends alerts to the webhook in this file.")
    private Optional<Path> slackUrlFile = Optional.empty();

    @Option(
            names = "--pagerduty-key-file",
            paramLabel = "FILE",
            description = "Sends alerts to PagerDuty, with the integration key in this file.")
    private Optional<Path> pagerDutyKeyFile = Optional.empty();

    @Option(names = "--add", paramLabel = "NODE", description = "Adds a node to an existing folder.")
    private Optional<String> addedNode = Optional.empty();

    @Option(names = "--renew", description = "Renews the certificates in an existing folder.")
    private boolean renews;

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        SetupFolder folder = new SetupFolder(setup, Features.configEnvironment());
        List<String> names = extraNames.stream().map(NodeName::host).toList();
        PrintWriter out = spec.commandLine().getOut();
        if (renews || addedNode.isPresent()) {
            change(folder, names, out);
        } else {
            create(folder, names, out);
        }
        out.flush();
        return 0;
    }

    private void change(SetupFolder folder, List<String> names, PrintWriter out)
            throws IOException, GeneralSecurityException {
        if (!nodes.isEmpty()
                || (renews && addedNode.isPresent())
                || FIRST_RUN_OPTIONS.stream().anyMatch(spec.commandLine().getParseResult()::hasMatchedOption)) {
            throw new ParameterException(
                    spec.commandLine(), "--add and --renew can be combined only with --setup and --extra-name");
        }
        Installation installation = new Installation(folder);
        if (renews) {
            FileChanges.Result result = installation.renew(names, Instant.now());
            result.replacementNotice().forEach(out::println);
            out.println("Copy each node's replaced files to its /etc/quorate. No restart is needed.");
            if (result.replaced().stream().anyMatch(file -> file.endsWith(ProxyCertificates.IDENTITY))) {
                out.println("Copy each proxy's replaced files to its /etc/haproxy, and reload HAProxy.");
            }
            return;
        }
        NodeName node = NodeName.parse(addedNode.orElseThrow());
        installation.add(node, names, Instant.now()).replacementNotice().forEach(out::println);
        out.println("Wrote " + folder.node(node.host()));
        out.println("Run quorate prepare again for each cluster, so that the servers admit the new node.");
        out.println("Then copy the folder's content to the node's /etc and start the node. It joins by itself.");
    }

    private void create(SetupFolder folder, List<String> names, PrintWriter out)
            throws IOException, GeneralSecurityException {
        NewInstallation.requireUnused(folder);
        List<AlertTarget> targets = new ArrayList<>();
        alertmanager.ifPresent(url -> targets.add(new AlertTarget(ReceiverType.ALERTMANAGER, Secret.of(url))));
        readSecret("--slack-url-file", slackUrlFile)
                .ifPresent(url -> targets.add(new AlertTarget(ReceiverType.SLACK, url)));
        readSecret("--pagerduty-key-file", pagerDutyKeyFile)
                .ifPresent(key -> targets.add(new AlertTarget(ReceiverType.PAGERDUTY, key)));
        if (nodes.isEmpty()) {
            askForMissingValues(targets);
        }
        List<NodeName> nodeNames = nodes.stream().map(NodeName::parse).toList();
        OnTooFewReplicas choice = onTooFewReplicas
                .or(() -> Terminals.console().map(InitCommand::askAboutTooFewReplicas))
                .orElse(OnTooFewReplicas.BLOCK);
        new NewInstallation(
                        nodeNames,
                        names,
                        admin,
                        mysqlUser,
                        readSecret("--mysql-password-file", mysqlPasswordFile),
                        targets,
                        choice)
                .write(folder, Instant.now());

        nodeNames.forEach(node -> out.println("Wrote " + folder.node(node.host())));
        out.println("The login of the user " + admin + " is in " + folder.adminEnvironment() + ".");
        out.println("Keep " + setup + " private and backed up: it holds every secret, and the authority's key.");
        if (targets.isEmpty()) {
            out.println("No alert receiver is configured.");
        }
        if (choice == OnTooFewReplicas.BLOCK) {
            out.println("While a cluster has no working replica, its commits wait (DurabilityOnTooFewReplicas).");
        }
        if (nodeNames.size() == 1) {
            out.println("With one node, no failover is possible while that node is down.");
        }
        out.println("If the servers are in several data centers, name each as SERVER=DATACENTER. " + ServerPlaces.COST);
        boolean isDefault = setup.equals(Path.of(SetupFolder.DEFAULT_NAME));
        out.println("Next: quorate prepare " + (isDefault ? "" : "--setup " + ShellWord.of(setup) + " ") + "SERVER...");
    }

    private void askForMissingValues(List<AlertTarget> targets) {
        Console console = Terminals.console()
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(), "Name the nodes, or run the command on a terminal to be asked"));
        nodes = List.of(
                answer(console.readLine("Host names of the three or five nodes, each as HOST or HOST=DATACENTER: "))
                        .split("[\\s,]+"));
        nodes.forEach(NodeName::parse);
        String name = answer(console.readLine("Name of the first admin [%s]: ", admin));
        admin = name.isEmpty() ? admin : name;
        while (targets.isEmpty()) {
            String type = answer(console.readLine("Send alerts to alertmanager, slack, pagerduty or none [none]: "));
            switch (type) {
                case "", "none" -> {
                    return;
                }
                case "alertmanager" ->
                    targets.add(new AlertTarget(
                            ReceiverType.ALERTMANAGER, Secret.of(answer(console.readLine("Alertmanager's URL: ")))));
                case "slack" -> targets.add(new AlertTarget(ReceiverType.SLACK, askSecret(console, "Webhook URL")));
                case "pagerduty" ->
                    targets.add(new AlertTarget(ReceiverType.PAGERDUTY, askSecret(console, "Integration key")));
                default -> console.printf("Please type one of these words.%n");
            }
        }
    }

    private static OnTooFewReplicas askAboutTooFewReplicas(Console console) {
        console.printf("""
                A commit succeeds once a replica has it. What should happen while no replica is left, as after the
                failover of a cluster with two servers?
                  block     Commits wait, so none can be lost. The application cannot write.
                  continue  Commits succeed. They are lost if the primary's disk fails before a replica is back.
                """);
        while (true) {
            String line = console.readLine("block or continue [block]: ");
            switch (line == null ? "" : line.strip()) {
                case "", "block" -> {
                    return OnTooFewReplicas.BLOCK;
                }
                case "continue" -> {
                    return OnTooFewReplicas.CONTINUE;
                }
                default -> console.printf("Please type one of these words.%n");
            }
        }
    }

    private static Secret askSecret(Console console, String what) {
        char[] text = console.readPassword("%s (not shown): ", what);
        return Secret.of(answer(text == null ? null : new String(text)));
    }

    private static String answer(@Nullable String line) {
        if (line == null) {
            throw new IllegalArgumentException("the input ended, and nothing was written");
        }
        return line.strip();
    }

    /** The errors omit the file's name, because a user may have given the secret itself in its place. */
    private static Optional<Secret> readSecret(String option, Optional<Path> file) {
        if (file.isEmpty()) {
            return Optional.empty();
        }
        String text;
        try {
            text = FileErrors.readText(file.get()).stripTrailing();
        } catch (IOException e) {
            throw new IllegalArgumentException(option + " must name a readable text file", e);
        }
        if (text.lines().count() != 1) {
            throw new IllegalArgumentException(option + " must name a file with exactly one line");
        }
        return Optional.of(Secret.of(text));
    }
}
