package io.quorate.app.command;

import io.quorate.adapters.hooks.HookSettings;
import io.quorate.adapters.hooks.SampleEvent;
import io.quorate.app.process.NodeIdentity;
import io.quorate.app.settings.HookSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.hooks.HookPoint;
import io.quorate.model.InstanceKey;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate hooks}: lets an operator test the hooks before a real failure runs them. */
@Command(
        name = "hooks",
        mixinStandardHelpOptions = true,
        description = "Tests the configured hooks (…Processes) with a sample event.")
public final class HooksCommand implements Runnable {

    private static final int DEFAULT_PORT = 3306;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before a command runs
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = {
                "Without --event, lists the hooks with their placeholders expanded. With --event, runs them on this "
                        + "machine and prints each result; the exit code is 1 if a hook fails.",
                "In the sample event, the {command} placeholder is " + SampleEvent.COMMAND
                        + ", and the failed server and its successor have fictitious names."
            })
    int test(
            @Mixin ConfigFiles files,
            @Option(
                            names = "--event",
                            paramLabel = "KEY",
                            description = "The hook list to run, such as PreFailoverProcesses; 'all' runs every list.")
                    Optional<String> event,
            @Option(names = "--set", paramLabel = "NAME", description = "Use the named hook set from HookSets.")
                    Optional<String> hookSetName,
            @Option(names = "--dry-run", description = "Only list the hooks, even with --event.") boolean isDryRun,
            @Option(names = "--failed", paramLabel = "HOST[:PORT]", description = "The server that failed.")
                    Optional<String> failedServer,
            @Option(names = "--successor", paramLabel = "HOST[:PORT]", description = "The promoted server.")
                    Optional<String> successor,
            @Option(names = "--alias", paramLabel = "NAME", description = "Alias of the cluster.")
                    Optional<String> alias,
            @Option(
                            names = "--wait",
                            paramLabel = "SECONDS",
                            defaultValue = "60",
                            description = "How long to wait for asynchronous hooks. Default: ${DEFAULT-VALUE}.")
                    int waitSeconds) {
        CommandLine commandLine = spec.commandLine();
        List<HookPoint> hookPoints = hookPoints(event);
        SampleEvent defaults = SampleEvent.DEFAULT;
        SampleEvent sample = new SampleEvent(
                parseServer(failedServer, defaults.failedServer()),
                parseServer(successor, defaults.successor()),
                alias.orElse(defaults.alias()),
                NodeIdentity.hostname());
        Optional<Configuration> configuration = files.load(commandLine.getErr());
        if (configuration.isEmpty()) {
            return 1;
        }
        PrintWriter out = commandLine.getOut();
        HookTester tester = new HookTester(hookSettings(configuration.get(), hookSetName), sample, out::println);
        int exitCode = 0;
        if (event.isPresent() && !isDryRun) {
            exitCode = tester.run(hookPoints, Duration.ofSeconds(waitSeconds)) ? 0 : 1;
        } else {
            tester.list(hookPoints);
        }
        out.flush();
        return exitCode;
    }

    private HookSettings hookSettings(Configuration configuration, Optional<String> hookSetName) {
        if (hookSetName.isEmpty()) {
            return HookSettingsMapper.settings(configuration);
        }
        Map<String, HookSettings> hookSets = HookSettingsMapper.settingsByHookSet(configuration);
        return Optional.ofNullable(hookSets.get(hookSetName.get()))
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        "--set " + hookSetName.get() + ": HookSets defines "
                                + (hookSets.isEmpty() ? "no set" : String.join(", ", hookSets.keySet()))));
    }

    private List<HookPoint> hookPoints(Optional<String> event) {
        if (event.isEmpty() || event.get().equalsIgnoreCase("all")) {
            return List.of(HookPoint.values());
        }
        return List.of(HookPoint.ofKey(event.get())
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        "--event " + event.get() + " is not a hook list; expected 'all' or one of "
                                + Arrays.stream(HookPoint.values())
                                        .map(HookPoint::key)
                                        .collect(Collectors.joining(", ")))));
    }

    private InstanceKey parseServer(Optional<String> address, InstanceKey fallback) {
        return address.map(text -> InstanceKey.parse(text, DEFAULT_PORT)
                        .orElseThrow(() -> new ParameterException(
                                spec.commandLine(), "'" + text + "' is not a server address; expected HOST[:PORT]")))
                .orElse(fallback);
    }
}
