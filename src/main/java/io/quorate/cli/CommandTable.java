package io.quorate.cli;

import io.quorate.base.text.Suggestion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** All commands, read from {@code commands.txt}. */
final class CommandTable {

    private static final String FILE = "commands.txt";
    private static final String SERVER_FILE = "server-commands.txt";

    private final List<Command> commands = new ArrayList<>();
    private final Map<String, Command> byName = new HashMap<>();

    /** Maps each removed command to the reason for its removal. */
    private final Map<String, String> removedCommands = new HashMap<>();

    private CommandTable() {}

    static CommandTable read() {
        CommandTable table = new CommandTable();
        String section = "";
        for (String line : lines(FILE)) {
            if (line.startsWith("[")) {
                section = line.substring(1, line.length() - 1);
            } else {
                table.add(parseCommand(section, line));
            }
        }
        return table;
    }

    /** The commands of {@code quorate -c}: those of the client, with the overrides in {@code server-commands.txt}. */
    static CommandTable forLegacyCommandLine() {
        CommandTable table = new CommandTable();
        Map<String, String[]> overrides = new HashMap<>();
        for (String line : lines(SERVER_FILE)) {
            String[] columns = line.split(" \\| ");
            if (columns[1].equals("!")) {
                table.removedCommands.put(columns[0], columns[2]);
            } else {
                overrides.put(columns[0], columns);
            }
        }
        for (Command command : read().all()) {
            String[] columns = overrides.getOrDefault(command.name(), new String[] {"", command.legacyFormat()});
            table.add(new Command(
                    command.names(),
                    command.section(),
                    command.kind(),
                    columns.length > 2 ? new PathTemplate(columns[2]) : command.path(),
                    columns[1],
                    command.format(),
                    command.summary()));
        }
        return table;
    }

    private static List<String> lines(String file) {
        List<String> lines = new ArrayList<>();
        try {
            for (String line : BundledFiles.read(file).split("\n")) {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    lines.add(line);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("reading " + file, e);
        }
        return lines;
    }

    private static Command parseCommand(String section, String line) {
        String[] columns = line.split("\\|");
        if (columns.length != 5) {
            throw new IllegalStateException(FILE + ": five columns expected: " + line);
        }
        List<String> names = new ArrayList<>();
        for (String name : columns[0].split(",")) {
            names.add(name.strip());
        }
        String formats = columns[3].strip();
        int slash = formats.indexOf('/');
        return new Command(
                names,
                section,
                Command.Kind.valueOf(columns[1].strip().toUpperCase(Locale.ROOT)),
                new PathTemplate(columns[2].strip()),
                slash < 0 ? formats : formats.substring(0, slash),
                slash < 0 ? formats : formats.substring(slash + 1),
                columns[4].strip());
    }

    private void add(Command command) {
        commands.add(command);
        for (String name : command.names()) {
            if (byName.put(name, command) != null) {
                throw new IllegalStateException(FILE + ": " + name + " is listed twice");
            }
        }
    }

    List<Command> all() {
        return commands;
    }

    /** Finds a command by any of its names. Also accepts {@code slave} in place of {@code replica}. */
    Optional<Command> find(String name) {
        Command exactMatch = byName.get(name);
        int slaveIndex = name.indexOf("slave");
        if (exactMatch != null || slaveIndex < 0) {
            return Optional.ofNullable(exactMatch);
        }
        return Optional.ofNullable(
                byName.get(name.substring(0, slaveIndex) + "replica" + name.substring(slaveIndex + 5)));
    }

    String unknownCommandMessage(String name) {
        if (removedCommands.containsKey(name)) {
            return name + " is not supported: " + removedCommands.get(name);
        }
        List<String> similarNames = similarTo(name);
        return "There is no command " + name
                + (similarNames.isEmpty()
                        ? "; see help --all"
                        : "; did you mean " + String.join(", ", similarNames) + "?");
    }

    private List<String> similarTo(String name) {
        List<String> similarNames = new ArrayList<>();
        for (Command command : commands) {
            for (String candidateName : command.names()) {
                if (candidateName.contains(name) || Suggestion.distance(name, candidateName) <= 2) {
                    similarNames.add(candidateName);
                }
            }
        }
        return similarNames.subList(0, Math.min(5, similarNames.size()));
    }
}
