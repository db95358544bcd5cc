package io.quorate.cli;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A parsed command line. With {@code -c}, parsing stops at the first positional argument, as in orchestrator-client.
 * Without {@code -c}, the first positional argument is the command, and options may appear anywhere.
 *
 * @param positionals the positional arguments, without the command
 * @param isLegacySyntax whether the command was given with {@code -c}
 */
record CommandLine(
        Optional<String> command, List<String> positionals, Map<Option, String> options, boolean isLegacySyntax) {

    /** @throws UsageError for an unknown option or a missing value */
    static CommandLine parse(List<String> arguments) {
        EnumMap<Option, String> options = new EnumMap<>(Option.class);
        List<String> positionals = new ArrayList<>();
        int index = 0;
        while (index < arguments.size()) {
            String argument = arguments.get(index++);
            if (!argument.startsWith("-") || argument.equals("-")) {
                positionals.add(argument);
                if (options.containsKey(Option.COMMAND)) {
                    break;
                }
                continue;
            }
            if (argument.equals("--")) {
                positionals.addAll(arguments.subList(index, arguments.size()));
                break;
            }
            ParsedOption parsed = ParsedOption.of(argument);
            String value = "";
            if (parsed.value().isPresent()) {
                value = parsed.value().get();
            } else if (parsed.option() == Option.HELP) {
                value = index < arguments.size() && !arguments.get(index).startsWith("-") ? arguments.get(index++) : "";
            } else if (parsed.option() == Option.PLAN
                    && (index == arguments.size() || arguments.get(index).startsWith("-"))) {
                // --plan without an ID means a dry run.
                options.put(Option.DRY_RUN, "");
                continue;
            } else if (parsed.option().takesValue() && !parsed.option().isValueOptional()) {
                if (index == arguments.size()) {
                    throw new UsageError(
                            argument + " needs a value: " + parsed.option().valuePlaceholder());
                }
                value = arguments.get(index++);
            }
            options.put(parsed.option(), value);
        }
        return of(options, positionals);
    }

    private static CommandLine of(EnumMap<Option, String> options, List<String> positionals) {
        if (options.containsKey(Option.HELP)) {
            List<String> topic = options.get(Option.HELP).isEmpty() ? positionals : List.of(options.get(Option.HELP));
            return new CommandLine(Optional.of("help"), topic, options, false);
        }
        String command = options.getOrDefault(Option.COMMAND, "");
        if (!command.isEmpty()) {
            return new CommandLine(Optional.of(command), List.of(), options, true);
        }
        return positionals.isEmpty()
                ? new CommandLine(Optional.empty(), List.of(), options, false)
                : new CommandLine(
                        Optional.of(positionals.get(0)), positionals.subList(1, positionals.size()), options, false);
    }

    /** One option as it was typed: {@code -i db1}, {@code -idb1}, {@code --reason text}, {@code --reason=text}. */
    private record ParsedOption(Option option, Optional<String> value) {

        static ParsedOption of(String argument) {
            String optionText = argument.startsWith("--") ? argument.substring(2) : argument.substring(1);
            int equalsIndex = optionText.indexOf('=');
            String name = equalsIndex < 0 ? optionText : optionText.substring(0, equalsIndex);
            Optional<Option> longOption = Option.ofLongName(name);
            if (longOption.isPresent()) {
                return new ParsedOption(
                        longOption.get(),
                        equalsIndex < 0 ? Optional.empty() : Optional.of(optionText.substring(equalsIndex + 1)));
            }
            Optional<Option> shortOption =
                    argument.startsWith("--") ? Optional.empty() : Option.ofLetter(argument.charAt(1));
            if (shortOption.isEmpty()) {
                // The value is left out, because it may be a secret.
                throw new UsageError("There is no option " + argument.split("=", -1)[0] + "; see help --all");
            }
            return new ParsedOption(
                    shortOption.get(), argument.length() > 2 ? Optional.of(argument.substring(2)) : Optional.empty());
        }
    }
}
