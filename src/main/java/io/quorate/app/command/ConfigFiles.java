package io.quorate.app.command;

import io.quorate.app.settings.Features;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.config.Finding;
import io.quorate.config.LoadResult;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --config} option, shared by the commands that read configuration files. */
public final class ConfigFiles {

    @Option(
            names = {"-config", "--config", "-c"},
            paramLabel = "FILE",
            description =
                    "Configuration file (JSON); later files override earlier ones. Default: the configuration files in /etc, ./conf and"
                            + " the current directory.")
    private List<Path> files = List.of();

    /** Prints all warnings and errors. Returns empty if there is an error. */
    public Optional<Configuration> load(PrintWriter err) {
        LoadResult result = read();
        for (Finding finding : result.findings()) {
            err.println(finding);
        }
        err.flush();
        return result.configuration();
    }

    List<Path> files() {
        return files;
    }

    /** Reads the files again on each call. */
    LoadResult read() {
        ConfigurationLoader loader = new ConfigurationLoader(Features.configEnvironment());
        return files.isEmpty() ? loader.loadDefaultFiles() : loader.load(files);
    }
}
