package io.quorate.app.cluster;

import io.quorate.app.cluster.Commands.Outcome;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code quorate raft} commands, each in its own process. */
record RaftCommandRunner(NodeOptions options) {

    Outcome runAgainst(ClusterNode node, String... arguments) {
        List<String> allArguments = new ArrayList<>(List.of(arguments));
        allArguments.add("--url");
        allArguments.add("http://" + node.httpAddress().getHostString() + ":"
                + node.httpAddress().getPort());
        return run(allArguments);
    }

    /** Runs {@code raft recover} with the node's configuration file. The command needs the node to be stopped. */
    Outcome recover(ClusterNode node, String... extraArguments) {
        List<String> allArguments = new ArrayList<>(
                List.of("recover", "--config", node.configFile().path().toString()));
        allArguments.addAll(List.of(extraArguments));
        return run(allArguments);
    }

    private Outcome run(List<String> arguments) {
        List<String> command = new ArrayList<>(options.launchCommand());
        command.add("raft");
        command.addAll(arguments);
        return Commands.runUnchecked(command);
    }
}
