package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.Answer;
import io.quorate.client.ApiPath;
import io.quorate.client.Call;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import java.util.Optional;

/** Sends the requests of a command of {@code commands.txt}, after any confirmation that the command needs. */
final class CommandRequests {

    private final Terminal terminal;
    private final CommandArguments commandArguments;
    private final OutputOptions output;

    CommandRequests(Terminal terminal, CommandArguments commandArguments, OutputOptions output) {
        this.terminal = terminal;
        this.commandArguments = commandArguments;
        this.output = output;
    }

    Answer execute(Command command, QuorateClient client) {
        String path = (output.printsTree(command) ? new PathTemplate("v2/cluster/{cluster}") : command.path())
                .fill(commandArguments);
        if (command.kind() == Command.Kind.READ && !command.name().equals("policy")) {
            requireSupportedPlanOptions(command);
            return read(command, path, client);
        }
        return switch (command.name()) {
            case "api" -> QuorateClient.await(client.call(rawApiCall()));
            case "raft-leader-hostname" -> leaderHostname(client);
            case "discover" -> withClusterAlias(change(command, path, client), client);
            case "policy" ->
                QuorateClient.await(client.call(PolicyArguments.call(
                        path, commandArguments.remainingArguments(), commandArguments.has(Option.DRY_RUN))));
            default -> change(command, path, client);
        };
    }

    /** With {@code --name}, gives the cluster of the discovered server that alias. */
    private Answer withClusterAlias(Answer discovery, QuorateClient client) {
        commandArguments
                .get(Option.NAME)
                .ifPresent(alias -> QuorateClient.await(client.clusters()
                        .setAlias(discovery.value().path("ClusterName").asText(), alias)));
        return discovery;
    }

    private Answer read(Command command, String path, QuorateClient client) {
        boolean isTable = output.mode() == OutputMode.TABLE;
        if (command.name().equals("recoveries")) {
            RecoveryList recoveries = new RecoveryList(client, commandArguments.namedCluster());
            return isTable ? recoveries.forTable() : recoveries.forScripts();
        }
        if (isTable && path.equals("clusters-info")) {
            return ClusterList.forTable(client);
        }
        return QuorateClient.await(
                command.name().equals("why") ? client.readFromAnyNode(path) : client.call(Call.read(path)));
    }

    private Answer change(Command command, String path, QuorateClient client) {
        requireSupportedPlanOptions(command);
        ErasureConfirmation erasure = new ErasureConfirmation(terminal, commandArguments, output.style());
        erasure.requireYesWithoutTerminal(command, output.isLegacySyntax());
        if (CopyCommand.appliesTo(command, commandArguments, terminal)) {
            return new CopyCommand(terminal, commandArguments, erasure).run(command, path);
        }
        if (erasure.asks(command)) {
            return QuorateClient.await(
                    client.call(call(command, path, Optional.of(erasure.showPlan(command, client, path)))));
        }
        // A script that uses -c sends exactly the requests that orchestrator-client sends.
        if (FailoverConfirmation.appliesTo(command) && (terminal.canAsk() || !output.isLegacySyntax())) {
            new FailoverConfirmation(terminal, commandArguments).require(command);
        }
        return QuorateClient.await(client.call(call(command, path, commandArguments.get(Option.PLAN))));
    }

    void requireSupportedPlanOptions(Command command) {
        if (commandArguments.has(Option.DRY_RUN) && !command.supportsDryRun()) {
            throw new UsageError(command.name() + " does not support --dry-run; nothing was done");
        }
        if (commandArguments.get(Option.PLAN).isPresent() && !command.supportsPlanId()) {
            throw new UsageError(command.name() + " does not support --plan; nothing was done");
        }
    }

    private Call call(Command command, String path, Optional<String> planId) {
        String query = commandArguments.has(Option.DRY_RUN)
                ? "dryRun=true"
                : planId.map(id -> "planId=" + ApiPath.query(id)).orElse("");
        String fullPath = query.isEmpty() ? path : path + (path.contains("?") ? "&" : "?") + query;
        return switch (command.kind()) {
            // A "note" is the client API's term for a request that changes only metadata.
            case METADATA -> Call.note(fullPath);
            case OPERATION -> Call.unrepeatable(fullPath);
            case PLANNED, PREVIEWABLE, JOB -> Call.operation(fullPath);
            case READ, LOCAL -> Call.read(fullPath);
        };
    }

    /**
     * Builds the request of the {@code api} command. The request is never retried, because in API v1 even a GET to an
     * arbitrary path may change something.
     */
    private Call rawApiCall() {
        String path =
                commandArguments.get(Option.PATH).orElseThrow(() -> new UsageError("path must be provided (-P PATH)"));
        String relativePath = path.startsWith("/") ? path.substring(1) : path;
        return new Call("GET", relativePath, Call.Repeat.NEVER, Optional.empty(), Optional.empty());
    }

    /**
     * Returns the leader's host name. A node knows only its own host name, so the request goes to the leader directly.
     */
    private Answer leaderHostname(QuorateClient client) {
        JsonNode raftLeader =
                QuorateClient.await(client.call(Call.read("raft-leader"))).value();
        Answer status = QuorateClient.await(client.call(Call.read("status")));
        String uri = status.value().path("RaftLeaderURI").asText();
        if (status.value().path("IsRaftLeader").asBoolean() || uri.isEmpty()) {
            return hostname(status, raftLeader);
        }
        ClientSettings leaderSettings = ConnectionOptions.of(commandArguments)
                .forNode(ClientSettings.of(uri).endpoints().get(0));
        return hostname(
                QuorateClient.await(QuorateClient.forOneQuestion(leaderSettings).call(Call.read("status"))),
                raftLeader);
    }

    private static Answer hostname(Answer status, JsonNode leader) {
        if (leader.asText().isEmpty()) {
            throw new CommandFailedException(
                    "Cannot determine the leader: the queried node does not know of any leader");
        }
        return new Answer(status.value().path("Hostname"));
    }
}
