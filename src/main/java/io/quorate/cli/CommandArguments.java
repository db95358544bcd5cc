package io.quorate.cli;

import io.quorate.client.ServerKey;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Resolves the variables of a command's path from the options, the positional arguments and the environment. */
final class CommandArguments implements PathTemplate.Resolver {

    /**
     * The names of the variables that collect all remaining positional arguments. Unlike other variables, their values
     * are not put into the API path.
     */
    private static final List<String> REMAINING_ARGUMENTS_VARIABLES = List.of("changes", "subcommand", "cluster-list");

    private final EnumMap<Option, String> options = new EnumMap<>(Option.class);
    private final Environment environment;
    private Optional<String> cluster = Optional.empty();
    private List<String> remainingArguments = List.of();

    private CommandArguments(Map<Option, String> options, Environment environment) {
        this.options.putAll(options);
        this.environment = environment;
    }

    /** @throws UsageError if there are more arguments than the command takes */
    static CommandArguments of(CommandLine commandLine, Command command, Environment environment) {
        CommandArguments commandArguments = new CommandArguments(commandLine.options(), environment);
        List<String> positionals = new ArrayList<>(commandLine.positionals());
        for (PathTemplate.Variable variable : command.path().variables()) {
            if (positionals.isEmpty()) {
                break;
            }
            if (REMAINING_ARGUMENTS_VARIABLES.contains(variable.name())) {
                commandArguments.remainingArguments = List.copyOf(positionals);
                positionals.clear();
            } else if (variable.isPositional() && !commandArguments.isGiven(variable.name())) {
                commandArguments.put(variable.name(), positionals.remove(0));
            }
        }
        if (!positionals.isEmpty()) {
            throw new UsageError(command.name() + ": unexpected argument '" + String.join(" ", positionals)
                    + "'. See help " + command.name());
        }
        return commandArguments;
    }

    private boolean isGiven(String name) {
        return switch (name) {
            case "instance", "server", "text" -> options.containsKey(Option.INSTANCE);
            case "position" -> options.containsKey(Option.BINLOG);
            case "cluster", "cluster-name", "cluster-filter" ->
                options.containsKey(Option.ALIAS) || options.containsKey(Option.INSTANCE);
            default -> Option.ofLongName(name).filter(options::containsKey).isPresent();
        };
    }

    private void put(String name, String value) {
        switch (name) {
            case "instance", "server", "text" -> options.put(Option.INSTANCE, value);
            case "position" -> options.put(Option.BINLOG, value);
            case "cluster", "cluster-name", "cluster-filter" -> cluster = Optional.of(value);
            default -> Option.ofLongName(name).ifPresent(option -> options.put(option, value));
        }
    }

    /** An empty value counts as absent, as in orchestrator-client. */
    Optional<String> get(Option option) {
        return Optional.ofNullable(options.get(option)).filter(value -> !value.isEmpty());
    }

    boolean has(Option option) {
        return options.containsKey(option);
    }

    /**
     * The remaining positional arguments, such as {@code set NAME=VALUE} after {@code policy CLUSTER}. Empty for a
     * command that accepts none.
     */
    List<String> remainingArguments() {
        return remainingArguments;
    }

    Environment environment() {
        return environment;
    }

    Optional<ServerKey> instance() {
        return instanceText().map(this::parseServer);
    }

    private Optional<String> instanceText() {
        return get(Option.INSTANCE).or(() -> environment.clientVariable("INSTANCE"));
    }

    ServerKey parseServer(String text) {
        String port = get(Option.DEFAULT_PORT).orElse(Integer.toString(ServerKey.DEFAULT_PORT));
        try {
            return ServerKey.parse(text, Integer.parseInt(port));
        } catch (NumberFormatException e) {
            throw new UsageError("The default port '" + port + "' is not a number (-D)");
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    private static List<String> pathElements(ServerKey key) {
        return List.of(key.host(), Integer.toString(key.port()));
    }

    private static List<String> parseBinlogPosition(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0 || !text.substring(colon + 1).matches("\\d{1,18}")) {
            throw new UsageError("'" + text + "' is not a binlog position; expected FILE:POSITION (-n)");
        }
        return List.of(text.substring(0, colon), text.substring(colon + 1));
    }

    /**
     * The cluster that the command line names. Unlike {@code cluster()}, this method does not fall back to the
     * environment.
     */
    Optional<String> namedCluster() {
        return cluster.or(() -> get(Option.ALIAS))
                .or(() -> get(Option.INSTANCE).map(text -> parseServer(text).toString()));
    }

    private Optional<String> cluster() {
        return cluster.or(() -> get(Option.ALIAS)).or(this::instanceText);
    }

    /** Whether a flag is given. Refuses other values than true, so that {@code --erase=false} cannot confirm anything. */
    boolean isSet(Option flag) {
        if (!get(flag).orElse("true").equals("true")) {
            throw new UsageError("--" + flag.longName() + " takes no value; nothing was done");
        }
        return has(flag);
    }

    private Optional<List<String>> flagValue(Option flag) {
        return isSet(flag) ? Optional.of(List.of("true")) : Optional.empty();
    }

    @Override
    public Optional<List<String>> apply(String name) {
        return switch (name) {
            case "instance" -> instance().map(CommandArguments::pathElements);
            case "server" -> instance().map(key -> List.of(key.toString()));
            case "text" -> instanceText().map(List::of);
            case "cluster", "cluster-name" -> cluster().map(List::of);
            case "cluster-filter" -> namedCluster().map(List::of);
            case "destination" -> get(Option.DESTINATION).map(this::parseServer).map(CommandArguments::pathElements);
            case "position" -> get(Option.BINLOG).map(CommandArguments::parseBinlogPosition);
            case "owner" -> Optional.of(List.of(get(Option.OWNER).orElseGet(environment::user)));
            case "clone" -> flagValue(Option.CLONE);
            case "rewind" -> flagValue(Option.REWIND);
            case "force" -> flagValue(Option.FORCE);
            case "exact" -> flagValue(Option.EXACT);
            case "donor" -> get(Option.DONOR).map(this::parseServer).map(donor -> List.of(donor.toString()));
            case "erase" -> flagValue(Option.ERASE);
            case "discard-errant" -> flagValue(Option.DISCARD_ERRANT);
            case "length" -> get(Option.DURATION).map(List::of);
            case "duration" -> Optional.of(List.of(get(Option.DURATION).orElse("10m")));
            default -> Option.ofLongName(name).flatMap(this::get).map(List::of);
        };
    }
}
