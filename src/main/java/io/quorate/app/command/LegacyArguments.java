package io.quorate.app.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The old systems' way to start a server, {@code orchestrator -config FILE --verbose http}, as their service scripts do:
 * flags first, with one dash or two.
 */
public final class LegacyArguments {

    /** They govern a log that is kept otherwise, or a table that nodes here do not have. */
    private static final Set<String> WITHOUT_MEANING = Set.of(
            "quiet", "verbose", "debug", "stack", "discovery", "skip-continuous-registration", "ignore-raft-setup");

    private static final Set<String> SERVER_FLAGS = Set.of("grab-election", "enable-database-update");

    private LegacyArguments() {}

    /**
     * The same in our order; anything else comes back as it is.
     *
     * @throws IllegalArgumentException for a flag that cannot be respected
     */
    public static List<String> translated(List<String> words) {
        if (words.equals(List.of("-version"))) {
            return List.of("--version");
        }
        List<String> server = new ArrayList<>(List.of("server"));
        for (int at = 0; at < words.size(); at++) {
            String word = words.get(at);
            if (word.equals("http") && at > 0) {
                return server;
            }
            String flag = word.replaceFirst("^--?", "");
            String name = flag.replaceFirst("=.*", "");
            if (name.equals("config")) {
                boolean isJoined = flag.contains("=");
                if (!isJoined && at + 1 == words.size()) {
                    return words;
                }
                server.addAll(List.of("--config", isJoined ? flag.substring(name.length() + 1) : words.get(++at)));
            } else if (SERVER_FLAGS.contains(name) && !word.equals(flag)) {
                // Go's flag package accepts these spellings too.
                server.add("--" + flag.replaceFirst("=[1tT]$", "=true").replaceFirst("=[0fF]$", "=false"));
            } else if (flag.equals("discovery=false") && words.contains("http")) {
                throw new IllegalArgumentException(word + ": a node always watches its servers");
            } else if (word.equals(flag) || !WITHOUT_MEANING.contains(name)) {
                return words;
            }
        }
        return words;
    }
}
