package io.quorate.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Generates the help from the command table. */
final class HelpText {

    /** The commands that {@code help} lists without {@code --all}, in the order in which an incident needs them. */
    private static final List<String> EVERYDAY_COMMANDS = List.of(
            "status",
            "top",
            "topology",
            "why",
            "timeline",
            "readiness",
            "takeover",
            "jobs",
            "recover",
            "ack-cluster-recoveries",
            "rejoin",
            "begin-downtime",
            "end-downtime",
            "discover");

    private final CommandTable table;
    private final String program;

    HelpText(CommandTable table, String program) {
        this.table = table;
        this.program = program;
    }

    List<String> everydayCommands() {
        List<String> lines = new ArrayList<>();
        lines.add("Usage: " + program + " COMMAND [VALUES] [OPTIONS]");
        lines.add("");
        for (String name : EVERYDAY_COMMANDS) {
            lines.add("  " + padded(name, 22) + "  "
                    + table.find(name).orElseThrow().summary());
        }
        lines.add("");
        lines.add("Set QUORATE_API to the addresses of the nodes, and QUORATE_TOKEN if they require a token.");
        lines.add("");
        lines.add("  " + program + " help COMMAND    help for one command");
        lines.add("  " + program + " help --all      all commands and options");
        return lines;
    }

    /** @param topic a command, or empty for the list of all commands and options */
    List<String> helpFor(Optional<String> topic) {
        if (topic.isEmpty()) {
            return overview();
        }
        return table.find(topic.get())
                .map(this::helpFor)
                .orElseThrow(() -> new UsageError(table.unknownCommandMessage(topic.get())));
    }

    /** Whether the help is for {@code quorate}, which accepts these commands only with {@code -c}. */
    private boolean isForServerProgram() {
        return program.equals(LegacyCommandLine.PROGRAM_NAME);
    }

    private List<String> overview() {
        List<String> lines = new ArrayList<>();
        if (isForServerProgram()) {
            lines.add("Usage: " + program + " -c COMMAND [OPTIONS]      same syntax as orchestrator -c; see also: "
                    + program + " help");
        } else {
            lines.add("Usage: " + program + " COMMAND [VALUES] [OPTIONS]      interactive use");
            lines.add("       " + program + " -c COMMAND [OPTIONS]            orchestrator-client syntax");
            lines.add("       " + program + " help COMMAND                    help for one command");
            lines.add("       " + program + " --version");
        }
        String section = "";
        int width = longestCommandName();
        for (Command command : table.all()) {
            if (!command.section().equals(section)) {
                section = command.section();
                lines.add("");
                lines.add(section);
            }
            lines.add("  " + padded(command.name(), width) + "  " + command.summary());
        }
        lines.add("");
        lines.add("Options");
        for (Option option : Option.values()) {
            lines.add("  " + padded(optionSyntax(option), 32) + "  " + option.description());
        }
        lines.addAll(environmentHelp());
        return lines;
    }

    private static List<String> environmentHelp() {
        return List.of(
                "",
                "Environment: QUORATE_API, QUORATE_INSTANCE, QUORATE_AUTH_USER, QUORATE_AUTH_PASSWORD,",
                "QUORATE_AUTH_USER_HEADER, QUORATE_TOKEN, QUORATE_CA, QUORATE_CERT, QUORATE_KEY,"
                        + " QUORATE_STORE_PASSWORD;",
                "ORCHESTRATOR_... and HAM4DB_... are fallbacks. Options override variables.");
    }

    private int longestCommandName() {
        return table.all().stream()
                .mapToInt(command -> command.name().length())
                .max()
                .orElse(0);
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    private static String optionSyntax(Option option) {
        String value = option.valuePlaceholder().isEmpty() || option.isValueOptional()
                ? option.valuePlaceholder()
                : " " + option.valuePlaceholder();
        String valueSyntax = option == Option.WATCH ? "[=SECONDS]" : value;
        return option.shortFlag().map(flag -> flag + ", ").orElse("    ") + "--" + option.longName() + valueSyntax;
    }

    private List<String> helpFor(Command command) {
        List<String> lines = new ArrayList<>();
        lines.add(command.name() + ": " + command.summary());
        lines.add("");
        if (!isForServerProgram()) {
            List<String> subcommands = Subcommands.syntax(command.name());
            subcommands.forEach(syntax -> lines.add("  " + program + " " + command.name() + " " + syntax));
            if (subcommands.isEmpty()) {
                lines.add("  " + program + " " + command.name() + positionalSyntax(command));
            }
        }
        if (Subcommands.syntax(command.name()).isEmpty()) {
            lines.add("  " + program + " -c " + command.name() + options(command));
        }
        lines.add("");
        for (PathTemplate.Variable variable : command.path().variables()) {
            optionOf(variable.name())
                    .ifPresent(option -> lines.add("  " + padded(optionSyntax(option), 32) + "  " + option.description()
                            + (variable.isRequired() ? "" : " (optional)")));
        }
        for (Option option : additionalOptions(command)) {
            lines.add("  " + padded(optionSyntax(option), 32) + "  " + option.description());
        }
        if (command.supportsDryRun()) {
            String flagSyntax = isForServerProgram() ? "-noop" : optionSyntax(Option.DRY_RUN);
            lines.add("  " + padded(flagSyntax, 32) + "  " + Option.DRY_RUN.description());
        }
        if (command.supportsPlanId() && !isForServerProgram()) {
            lines.add("  " + padded(optionSyntax(Option.PLAN), 32) + "  " + Option.PLAN.description());
        }
        if (command.kind() == Command.Kind.JOB) {
            lines.add("");
            lines.add(
                    "CLUSTER is an alias, a server, or a pattern such as 'shop-*'. Starts a job, which the leader runs.");
            lines.add("Exits with 0 if the job succeeds, 1 if it is refused, and 3 if it stops or is cancelled.");
        } else if (command.kind() != Command.Kind.LOCAL) {
            lines.add("");
            lines.add("Calls /api/" + command.path().text() + ", "
                    + switch (command.kind()) {
                        case READ -> "which changes nothing.";
                        case METADATA -> "which changes the stored state and is safe to retry.";
                        case PLANNED, PREVIEWABLE -> "which changes servers and runs once, even if retried.";
                        default -> "which performs an action and is sent only once.";
                    });
        }
        if (command.name().equals("takeover")) {
            lines.add("With --at, starts a job instead. The options from --tag to --follow apply only to that job.");
        }
        if (command.names().size() > 1) {
            lines.add("Also known as "
                    + String.join(
                            ", ", command.names().subList(1, command.names().size())) + ".");
        }
        return lines;
    }

    /** The options of a command that are not variables of its path. */
    private List<Option> additionalOptions(Command command) {
        if (isForServerProgram()) {
            return List.of();
        }
        return switch (command.name()) {
            case "help" -> List.of(Option.ALL);
            case "timeline" -> List.of(Option.SERVER, Option.USER, Option.SINCE, Option.LIMIT);
            case "tokens" -> List.of(Option.ROLE, Option.CLUSTERS, Option.EXPIRES);
            default ->
                FailoverConfirmation.appliesTo(command) || ErasureConfirmation.appliesTo(command)
                        ? List.of(Option.YES)
                        : JobArguments.optionsOf(command);
        };
    }

    private static Optional<Option> optionOf(String variableName) {
        return switch (variableName) {
            case "server", "text" -> Optional.of(Option.INSTANCE);
            case "cluster", "cluster-name", "cluster-filter" -> Optional.of(Option.ALIAS);
            case "position" -> Optional.of(Option.BINLOG);
            case "length" -> Optional.of(Option.DURATION);
            default -> Option.ofLongName(variableName);
        };
    }

    private static String positionalSyntax(Command command) {
        StringBuilder arguments = new StringBuilder();
        for (PathTemplate.Variable variable : command.path().variables()) {
            String syntax = variable.name().equals("cluster-filter")
                    ? "CLUSTER"
                    : variable.name().toUpperCase(Locale.ROOT);
            if (variable.isPositional()) {
                arguments.append(variable.isRequired() ? " " + syntax : " [" + syntax + "]");
            } else if (variable.name().equals("reason")) {
                arguments.append(" --reason TEXT");
            }
        }
        return arguments.toString();
    }

    private static String options(Command command) {
        StringBuilder options = new StringBuilder();
        for (PathTemplate.Variable variable : command.path().variables()) {
            Optional<Option> option = optionOf(variable.name());
            if (option.isPresent()) {
                String name =
                        option.get().shortFlag().orElse("--" + option.get().longName());
                String syntax = (name + " " + option.get().valuePlaceholder()).trim();
                boolean isRequired = variable.isRequired()
                        && !variable.name().equals("owner")
                        && !variable.name().equals("duration");
                options.append(isRequired ? " " + syntax : " [" + syntax + "]");
            }
        }
        return options.toString();
    }
}
