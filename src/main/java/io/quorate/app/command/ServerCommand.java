package io.quorate.app.command;

import io.quorate.app.log.AbandonedStoreCheck;
import io.quorate.app.node.Node;
import io.quorate.app.process.NodeMode;
import io.quorate.app.process.Signals;
import io.quorate.app.settings.Features;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.app.warmup.WarmUpSchedule;
import io.quorate.base.dns.DnsCache;
import io.quorate.config.Configuration;
import io.quorate.config.Finding;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.LoadResult;
import io.quorate.config.NodeNames;
import io.quorate.config.SecurityChecks;
import io.quorate.config.TlsFileChecks;
import io.quorate.config.UsabilityChecks;
import io.quorate.config.keys.BackendKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code quorate server}: runs a node until it is stopped. The alias {@code http} is orchestrator's name for the
 * command.
 */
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

    @Option(
            names = {"-grab-election", "--grab-election"},
            description = "Takes leadership from the other nodes of a shared backend at start-up.")
    private boolean grabsElection;

    @Option(
            names = {"-enable-database-update", "--enable-database-update"},
            description = "Overrides SkipOrchestratorDatabaseUpdate: creates the backend's tables if they are missing.")
    private boolean enablesDatabaseUpdate;

    private final CompletableFuture<Node> firstNode = new CompletableFuture<>();

    @Override
    public Integer call() throws IOException {
        // Must come first: the JDK reads the DNS cache settings at its first lookup, and the checks below
        // perform lookups.
        DnsCache.lowerTtls();
        // Without a handler, SIGHUP would end the process. A reload that is requested during the start waits for the
        // node.
        Signals.on("HUP", () -> {
            var _ = firstNode.thenAccept(Node::reload);
        });
        Optional<Configuration> configuration =
                configFiles.load(spec.commandLine().getErr()).map(this::withCommandLineFlags);
        if (configuration.isEmpty()) {
            return 1;
        }
        if (!printAndCheckFindings(SecurityChecks.of(configuration.get()))) {
            return 1;
        }
        TlsFileChecks.checkAtStartup(configuration.get())
                .forEach(spec.commandLine().getErr()::println);
        if (!printAndCheckFindings(UsabilityChecks.of(configuration.get(), Path.of("")))
                || !printAndCheckFindings(
                        NodeNames.checkAtStartup(configuration.get(), Features.configEnvironment()))) {
            return 1;
        }
        ListenerCheck.requireFree(configuration.get());
        if (!printAndCheckFindings(AbandonedStoreCheck.check(configuration.get()))) {
            return 1;
        }
        return run(configuration.get());
    }

    private int run(Configuration initial) {
        if (RaftSettingsMapper.isRaftMode(initial)) {
            JvmSizing.avoidPauses();
        }
        Configuration current = initial;
        while (true) {
            LiveConfiguration liveConfiguration =
                    new LiveConfiguration(current, this::rereadConfiguration, Features.configEnvironment());
            Node node = Node.start(liveConfiguration, NodeMode.ALL);
            NodeProcess process = NodeProcess.install(node, () -> {});
            Signals.on("HUP", node::reload);
            firstNode.complete(node);
            WarmUpSchedule.start(node);
            if (grabsElection) {
                node.grabElection();
            }
            if (!ClockAlignment.awaitStopThenShiftClockIfRequested(node)) {
                return process.awaitExit(spec.commandLine().getErr());
            }
            current = liveConfiguration.current();
        }
    }

    /** Prints the findings, and returns whether the node may start. */
    private boolean printAndCheckFindings(List<Finding> findings) {
        findings.forEach(spec.commandLine().getErr()::println);
        return findings.stream().noneMatch(Finding::isError);
    }

    private Configuration withCommandLineFlags(Configuration configuration) {
        return enablesDatabaseUpdate
                ? configuration.with(BackendKeys.SKIP_ORCHESTRATOR_DATABASE_UPDATE, false)
                : configuration;
    }

    /** Rejects files whose ports are unprotected, because the node would not start with them again. */
    private LoadResult rereadConfiguration() {
        LoadResult loadResult = configFiles.read();
        List<Finding> securityErrors = loadResult.configuration().map(SecurityChecks::of).orElse(List.of()).stream()
                .filter(Finding::isError)
                .toList();
        if (!securityErrors.isEmpty()) {
            return new LoadResult(Optional.empty(), securityErrors, loadResult.files());
        }
        return new LoadResult(
                loadResult.configuration().map(this::withCommandLineFlags), loadResult.findings(), loadResult.files());
    }
}
