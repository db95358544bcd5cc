package io.quorate.app.command;

import io.quorate.app.settings.Features;
import io.quorate.config.CheckConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate check-config}: reports all problems in the configuration files without starting a node. */
@Command(
        name = "check-config",
        mixinStandardHelpOptions = true,
        description = "Checks configuration files, and exits with code 1 if they are invalid.")
public final class CheckConfigCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Mixin
    private ConfigFiles configFiles = new ConfigFiles();

    @Parameters(
            paramLabel = "FILE",
            arity = "0..*",
            description = "Configuration files; later files override earlier ones.")
    private List<Path> files = List.of();

    @Override
    public Integer call() {
        List<Path> allFiles =
                Stream.concat(configFiles.files().stream(), files.stream()).toList();
        CheckConfig.Report report = CheckConfig.run(allFiles, Features.configEnvironment());
        spec.commandLine().getOut().print(report.text());
        spec.commandLine().getOut().flush();
        return report.exitCode();
    }
}
