package io.quorate.app.command;

import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.model.Printable;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code quorate raft skip-entry}: replaces a Raft log entry that no node can apply with a no-op, so that the nodes can
 * start again.
 */
@Command(
        name = "skip-entry",
        mixinStandardHelpOptions = true,
        description =
                "Finds the first entry in a stopped node's Raft log that cannot be applied, and replaces it with a no-op."
                        + " Use it only if every node stops at that entry, and run it on every node.")
final class SkipEntryCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Mixin
    private ConfigFiles configFiles = new ConfigFiles();

    @Option(names = "--index", description = "The entry to replace. Without this option the log is only checked.")
    private long index;

    @Override
    public Integer call() {
        Optional<Configuration> configuration =
                configFiles.load(spec.commandLine().getErr());
        if (configuration.isEmpty()) {
            return 1;
        }
        if (!RaftSettingsMapper.isRaftMode(configuration.get())) {
            throw new IllegalArgumentException(
                    "RaftEnabled is false, so there is no Raft log. Pass the node's configuration file with --config");
        }
        PrintWriter out = spec.commandLine().getOut();
        try (StoppedNode node = StoppedNode.open(configuration.get())) {
            Optional<UnreadableEntry> unreadableEntry = UnreadableEntry.find(node.durableState(), node.snapshot());
            if (unreadableEntry.isEmpty()) {
                out.println("All entries up to " + node.durableState().log().lastIndex()
                        + " can be applied. Nothing was changed.");
                return 0;
            }
            return skip(node, unreadableEntry.get(), out);
        }
    }

    private int skip(StoppedNode node, UnreadableEntry unreadable, PrintWriter out) {
        long entryIndex = unreadable.entry().index();
        out.println("Entry " + entryIndex + " of term " + unreadable.entry().term() + " cannot be applied: "
                + Printable.escapeLine(String.valueOf(unreadable.cause().getMessage())));
        if (unreadable.needsUpgrade()) {
            out.println("Nothing was changed: the entry is valid and must not be skipped.");
            return 1;
        }
        if (index != entryIndex) {
            out.println("Nothing was changed. If every node stops at this entry, repeat the command with --index "
                    + entryIndex
                    + " on each node. If another node applied the entry, rebuild this node from the others instead.");
            return 2;
        }
        node.write(List.of(unreadable.noOpReplacement(node.durableState())));
        out.println(
                "Replaced entry " + entryIndex + " with a no-op. Do the same on the other nodes, then start them all.");
        return 0;
    }
}
