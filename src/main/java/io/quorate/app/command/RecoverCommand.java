package io.quorate.app.command;

import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.cli.output.TerminalText;
import io.quorate.config.Configuration;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate raft recover}: the last resort after a majority of the nodes is permanently lost. */
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        description = "Makes a stopped node the only member of a new Raft cluster, after a permanent loss of quorum. "
                + "Changes that this node never received are lost.")
final class RecoverCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Mixin
    private ConfigFiles configFiles = new ConfigFiles();

    @Option(
            names = "--accept-data-loss",
            description = "Apply the change. Without this option, the command only reports what would be lost.")
    private boolean isDataLossAccepted;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Optional<Configuration> configuration =
                configFiles.load(spec.commandLine().getErr());
        if (configuration.isEmpty()) {
            return 1;
        }
        if (!RaftSettingsMapper.isRaftMode(configuration.get())) {
            spec.commandLine()
                    .getErr()
                    .println("quorate: RaftEnabled is false in the configuration that was read, so there"
                            + " is no Raft cluster to recover. Pass the node's configuration file with --config");
            return 1;
        }
        try (StoppedNode node = StoppedNode.open(configuration.get())) {
            out.println(TerminalText.escapeMultiLine(node.describe()));
            if (!isDataLossAccepted) {
                out.println("Nothing was changed. To proceed, repeat the command with --accept-data-loss.");
                return 2;
            }
            out.println(node.forceNewCluster());
        }
        return 0;
    }
}
