package io.quorate.app.command;

import io.quorate.app.node.Node;
import io.quorate.app.node.RehearsalSchedule;
import io.quorate.app.process.NodeMode;
import io.quorate.app.process.Signals;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.SecurityChecks;
import io.quorate.config.TlsFileChecks;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code quorate server}: runs a node until it is told to end. {@code http} is the old systems' word for it. */
@Command(
        name = "server",
        aliases = "http",
        mixinStandardHelpOptions = true,
        description = "Runs a node: monitors servers, serves the API and runs recoveries.")
public final class ServerCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Mixin
    private ConfigFiles configFiles = new ConfigFiles();

    @Override
    public Integer call() {
        Optional<Configuration> configuration =
                configFiles.load(spec.commandLine().getErr());
        if (configuration.isEmpty()) {
            return 1;
        }
        SecurityChecks.of(configuration.get()).forEach(spec.commandLine().getErr()::println);
        TlsFileChecks.atStart(configuration.get()).forEach(spec.commandLine().getErr()::println);
        Node node = Node.start(new LiveConfiguration(configuration.get(), configFiles::read), NodeMode.ALL);
        NodeProcess process = NodeProcess.of(node, () -> {});
        Signals.on("HUP", node::reload);
        RehearsalSchedule.start(node);
        return process.awaitExit(spec.commandLine().getErr());
    }
}
