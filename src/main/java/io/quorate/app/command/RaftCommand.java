package io.quorate.app.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.TerminalText;
import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate raft}: each annotated method is a subcommand. */
@Command(
        name = "raft",
        mixinStandardHelpOptions = true,
        description = "Shows and changes the Raft cluster. Any node forwards changes to the leader.",
        subcommands = {RecoverCommand.class, SkipEntryCommand.class})
public final class RaftCommand implements Runnable {

    private static final String NODE_DESCRIPTION = "Node ID or address; the default port may be omitted.";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before a command runs
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(mixinStandardHelpOptions = true, description = "Shows one node's view of the Raft cluster.")
    int status(
            @Mixin NodeClient node,
            @Option(names = "--json", description = "Print the API's JSON response.") boolean isJson)
            throws IOException, InterruptedException {
        JsonNode status = node.getRaftResource("");
        return print(isJson ? status.toPrettyString() : StatusTable.of(status));
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Adds a node as a learner, which votes once it has caught up. The node may be started later.")
    int add(
            @Mixin NodeClient node,
            @Parameters(paramLabel = "HOST[:PORT]", description = "The new node's RaftAdvertise address.")
                    String address,
            @Option(names = "--id", description = "The new node's NodeId, if set.") Optional<String> id,
            @Option(names = "--data-center", description = "The new node's DataCenter.") Optional<String> dataCenter,
            @Option(names = "--http", description = "The new node's HTTPAdvertise URL.") Optional<String> http)
            throws IOException, InterruptedException {
        TreeMap<String, String> body = new TreeMap<>();
        body.put("address", address);
        id.ifPresent(text -> body.put("id", text));
        dataCenter.ifPresent(text -> body.put("dataCenter", text));
        http.ifPresent(text -> body.put("httpUri", text));
        return print(node.sendRaftChange("POST", "/members", Optional.of(body)));
    }

    @Command(mixinStandardHelpOptions = true, description = "Removes a node.")
    int remove(@Mixin NodeClient node, @Parameters(paramLabel = "NODE", description = NODE_DESCRIPTION) String id)
            throws IOException, InterruptedException {
        return print(node.sendRaftChange("DELETE", "/members/" + NodeClient.encodeSegment(id), Optional.empty()));
    }

    @Command(mixinStandardHelpOptions = true, description = "Makes a learner a voter.")
    int promote(@Mixin NodeClient node, @Parameters(paramLabel = "NODE", description = NODE_DESCRIPTION) String id)
            throws IOException, InterruptedException {
        return print(
                node.sendRaftChange("POST", "/members/" + NodeClient.encodeSegment(id) + "/promote", Optional.empty()));
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Sets a node's priority. Leadership moves to the caught-up node with the highest priority.")
    int prefer(
            @Mixin NodeClient node,
            @Parameters(paramLabel = "NODE", description = NODE_DESCRIPTION) String id,
            @Parameters(paramLabel = "0-100") int priority)
            throws IOException, InterruptedException {
        return print(node.sendRaftChange(
                "POST", "/members/" + NodeClient.encodeSegment(id) + "/priority/" + priority, Optional.empty()));
    }

    @Command(mixinStandardHelpOptions = true, description = "Transfers leadership to another node.")
    int transfer(
            @Mixin NodeClient node,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "NODE",
                            description = NODE_DESCRIPTION + " Default: the most up-to-date voter.")
                    Optional<String> id)
            throws IOException, InterruptedException {
        String path = id.map(targetId -> "/transfer/" + NodeClient.encodeSegment(targetId))
                .orElse("/transfer");
        return print(node.sendRaftChange("POST", path, Optional.empty()));
    }

    @Command(mixinStandardHelpOptions = true, description = "Takes a snapshot on the node at --url.")
    int snapshot(@Mixin NodeClient node) throws IOException, InterruptedException {
        return print(node.sendRaftChange("POST", "/snapshot", Optional.empty()));
    }

    private int print(String text) {
        spec.commandLine().getOut().println(TerminalText.escapeMultiLine(text));
        spec.commandLine().getOut().flush();
        return 0;
    }
}
