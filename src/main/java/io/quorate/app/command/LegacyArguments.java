package io.quorate.app.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Translates the command line of orchestrator's service scripts, such as
 * {@code orchestrator -config FILE --verbose http}. Flags come first and have one or two dashes.
 */
public final class LegacyArguments {

    /** These flags control orchestrator's logging, discovery and node registration, and have no effect in Quorate. */
    private static final Set<String> IGNORED_FLAGS = Set.of(
            "quiet", "verbose", "debug", "stack", "discovery", "skip-continuous-registration", "ignore-raft-setup");

    private static final Set<String> SERVER_FLAGS = Set.of("grab-election", "enable-database-update");

    private LegacyArguments() {}

    /**
     * Returns the equivalent Quorate arguments. Any other command line is returned unchanged.
     *
     * @throws IllegalArgumentException for a flag that Quorate cannot honour
     */
    public static List<String> translate(List<String> args) {
        if (args.equals(List.of("-version"))) {
            return List.of("--version");
        }
        List<String> serverArgs = new ArrayList<>(List.of("server"));
        for (int index = 0; index < args.size(); index++) {
            String arg = args.get(index);
            if (arg.equals("http") && index > 0) {
                return List.copyOf(serverArgs);
            }
            String flag = arg.replaceFirst("^--?", "");
            String name = flag.replaceFirst("=.*", "");
            if (name.equals("config")) {
                boolean hasInlineValue = flag.contains("=");
                if (!hasInlineValue && index + 1 == args.size()) {
                    return args;
                }
                serverArgs.addAll(
                        List.of("--config", hasInlineValue ? flag.substring(name.length() + 1) : args.get(++index)));
            } else if (SERVER_FLAGS.contains(name) && !arg.equals(flag)) {
                // Go's flag package, which orchestrator uses, also accepts 1, t and T for true, and 0, f and F for
                // false.
                serverArgs.add("--" + flag.replaceFirst("=[1tT]$", "=true").replaceFirst("=[0fF]$", "=false"));
            } else if (flag.equals("discovery=false") && args.contains("http")) {
                throw new IllegalArgumentException(
                        arg + ": a node always monitors its servers, so discovery cannot be disabled");
            } else if (arg.equals(flag) || !IGNORED_FLAGS.contains(name)) {
                return args;
            }
        }
        return args;
    }
}
