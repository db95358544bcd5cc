package io.quorate.cli;

import io.quorate.client.ServerKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parses and runs orchestrator's {@code orchestrator -c command} syntax, whose flags have one or two dashes.
 * Orchestrator ran these commands directly against its backend database; Quorate sends them to a node.
 *
 * @param configFiles the configuration files, in order
 * @param ignoresRaft whether the command may run although Raft is enabled
 * @param command the command as typed
 * @param options the equivalent client options, except {@code -i}
 * @param instances the servers given with {@code -i}. The command runs once for each server. If the list is
 *     empty, the command runs a single time.
 */
public record LegacyCommandLine(
        List<String> configFiles, boolean ignoresRaft, String command, List<String> options, List<String> instances) {

    static final String PROGRAM_NAME = "quorate";

    /** Boolean flags of orchestrator that have no effect in Quorate. */
    private static final Set<String> IGNORED_FLAGS = Set.of(
            "strict",
            "discovery",
            "quiet",
            "verbose",
            "debug",
            "stack",
            "skip-binlog-search",
            "skip-unresolve",
            "skip-unresolve-check",
            "grab-election",
            "skip-continuous-registration",
            "enable-database-update");

    /** Maps orchestrator's flag names to the client's. */
    private static final Map<String, String> RENAMED_FLAGS = Map.of("statement", "query", "d", "d", "s", "d");

    private static final Set<String> UNCHANGED_FLAGS = Set.of(
            "owner", "reason", "duration", "pattern", "alias", "pool", "hostname", "tag", "binlog", "promotion-rule");

    public LegacyCommandLine {
        configFiles = List.copyOf(configFiles);
        options = List.copyOf(options);
        instances = List.copyOf(instances);
    }

    /** Whether the arguments have the form {@code [cli] [flags] -c command}. */
    public static boolean matches(List<String> arguments) {
        boolean hasLegacyPrefix = !arguments.isEmpty()
                && (arguments.get(0).startsWith("-") || arguments.get(0).equals("cli"));
        return hasLegacyPrefix && arguments.stream().anyMatch(word -> word.matches("--?c(=.*)?"));
    }

    /** The help for a command; empty if the command does not exist. */
    public static List<String> help(String command) {
        CommandTable table = CommandTable.forLegacyCommandLine();
        return table.find(command)
                .map(tableEntry -> new HelpText(table, PROGRAM_NAME).helpFor(Optional.of(command)))
                .orElse(List.of());
    }

    /** @throws IllegalArgumentException for an unknown flag or a missing value */
    public static LegacyCommandLine parse(List<String> arguments) {
        List<String> configFiles = new ArrayList<>();
        List<String> options = new ArrayList<>();
        List<String> instances = new ArrayList<>();
        boolean ignoresRaft = false;
        boolean isDryRun = false;
        String command = "";
        int index = 0;
        while (index < arguments.size()) {
            String argument = arguments.get(index++);
            String flagText = argument.startsWith("--")
                    ? argument.substring(2)
                    : argument.substring(Math.min(1, argument.length()));
            int equalsIndex = flagText.indexOf('=');
            String name = equalsIndex < 0 ? flagText : flagText.substring(0, equalsIndex);
            if (argument.equals("cli")) {
                continue;
            }
            if (!argument.startsWith("-")) {
                break;
            }
            boolean isEnabled =
                    equalsIndex < 0 || !flagText.substring(equalsIndex + 1).equals("false");
            if (IGNORED_FLAGS.contains(name)) {
                continue;
            }
            if (name.equals("ignore-raft-setup")) {
                ignoresRaft = isEnabled;
                continue;
            }
            if (name.equals("noop")) {
                isDryRun = isEnabled;
                continue;
            }
            if (equalsIndex < 0 && index == arguments.size()) {
                throw new IllegalArgumentException(argument + " needs a value");
            }
            String value = equalsIndex < 0 ? arguments.get(index++) : flagText.substring(equalsIndex + 1);
            switch (name) {
                case "config" -> configFiles.add(value);
                case "c" -> command = value;
                case "i" -> instances.add(value);
                default -> options.addAll(List.of(clientOption(argument, name), value));
            }
        }
        if (isDryRun && isMutating(command)) {
            options.add("--dry-run");
        }
        return new LegacyCommandLine(configFiles, ignoresRaft, command, options, splitServerLists(command, instances));
    }

    /**
     * Whether the command changes anything. With {@code -noop}, every such command gets {@code --dry-run}, and the
     * client then refuses a command that does not support a dry run.
     */
    private static boolean isMutating(String command) {
        return CommandTable.read()
                .find(command)
                .filter(tableEntry -> tableEntry.kind() != Command.Kind.READ && tableEntry.kind() != Command.Kind.LOCAL)
                .isPresent();
    }

    private static String clientOption(String argument, String name) {
        if (!UNCHANGED_FLAGS.contains(name) && !RENAMED_FLAGS.containsKey(name)) {
            throw new IllegalArgumentException("There is no flag " + argument);
        }
        return "-" + RENAMED_FLAGS.getOrDefault(name, name);
    }

    /**
     * Whether a command without {@code -i} applies to the MySQL server on this machine. As in orchestrator, that holds
     * for every command that needs a server or cluster, except {@code forget}.
     */
    private boolean defaultsToLocalServer(CommandTable table) {
        boolean hasClusterAlias = options.contains("-alias");
        return table.find(command).filter(tableEntry -> !tableEntry.name().equals("forget")).stream()
                .flatMap(tableEntry -> tableEntry.path().variables().stream())
                .filter(PathTemplate.Variable::isRequired)
                .anyMatch(variable ->
                        variable.name().equals("instance") || (variable.name().equals("cluster") && !hasClusterAlias));
    }

    /**
     * Splits lists at commas and spaces, except for {@code submit-pool-instances}, which takes the list as one value.
     */
    private static List<String> splitServerLists(String command, List<String> instances) {
        if (command.equals("submit-pool-instances")) {
            return instances;
        }
        List<String> servers = new ArrayList<>();
        for (String instance : instances) {
            for (String server : instance.split("[, ]+")) {
                if (!server.isEmpty()) {
                    servers.add(server);
                }
            }
        }
        return servers;
    }

    /**
     * Sends the command to the node, prints the result as orchestrator does, and returns the exit code.
     *
     * @param address the node's address
     * @param localServer the default for a command that names no server
     * @param variables the client's environment variables, including the credentials
     */
    public int run(String address, ServerKey localServer, Map<String, String> variables) {
        SystemTerminal terminal = new SystemTerminal();
        Environment environment = new Environment(variables, PROGRAM_NAME, System.getProperty("user.name", "unknown"));
        int exitCode = run(address, localServer, environment, terminal);
        terminal.out().flush();
        return exitCode;
    }

    int run(String address, ServerKey localServer, Environment environment, Terminal terminal) {
        List<String> clientArguments =
                new ArrayList<>(List.of("-U", address, "-D", Integer.toString(localServer.port()), "-c", command));
        clientArguments.addAll(options);
        if (!options.contains("-promotion-rule")) {
            clientArguments.addAll(List.of("-R", "prefer"));
        }
        // Orchestrator's search takes its text from -pattern.
        if (command.equals("search") && instances.isEmpty() && options.contains("-pattern")) {
            clientArguments.addAll(List.of("-i", options.get(options.indexOf("-pattern") + 1)));
        }
        CommandTable table = CommandTable.forLegacyCommandLine();
        List<String> targets =
                instances.isEmpty() && defaultsToLocalServer(table) ? List.of(localServer.toString()) : instances;
        if (targets.isEmpty()) {
            return ClientMain.run(clientArguments, environment, terminal, table);
        }
        for (String instance : targets) {
            List<String> instanceArguments = new ArrayList<>(clientArguments);
            instanceArguments.addAll(List.of("-i", instance));
            int exitCode = ClientMain.run(instanceArguments, environment, terminal, table);
            if (exitCode != 0) {
                return exitCode;
            }
        }
        return 0;
    }
}
