package io.quorate.app.command;

import io.quorate.app.settings.Features;
import io.quorate.config.Configuration;
import io.quorate.config.LoadResult;
import io.quorate.setup.SetupFolder;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that read either the folder of {@code quorate init} or a node's configuration. */
final class SetupOptions {

    @Option(
            names = "--setup",
            paramLabel = "DIR",
            description = "The folder that quorate init wrote. Default: ./" + SetupFolder.DEFAULT_NAME
                    + ", if it exists and --config is not given.")
    private Optional<Path> setup = Optional.empty();

    @Mixin
    private ConfigFiles configFiles = new ConfigFiles();

    /** Empty if the command reads configuration files instead. */
    Optional<SetupFolder> folder() {
        if (configFiles.files().isEmpty()) {
            return setup.map(root -> new SetupFolder(root, Features.configEnvironment()))
                    .or(() -> Optional.of(
                                    new SetupFolder(Path.of(SetupFolder.DEFAULT_NAME), Features.configEnvironment()))
                            .filter(SetupFolder::exists));
        }
        if (setup.isPresent()) {
            throw new IllegalArgumentException("--setup and --config exclude each other; give one of them");
        }
        return Optional.empty();
    }

    /** The default folder for the MySQL servers' option files. It may not exist yet. */
    Path optionFiles() {
        return folder().map(SetupFolder::optionFiles).orElse(Path.of("quorate-servers"));
    }

    /** Prints the errors, and returns empty if there is one. Warnings are left to {@code check-config}. */
    Optional<Configuration> load(PrintWriter err) {
        LoadResult result =
                folder().map(folder -> folder.load(folder.nodes().get(0))).orElseGet(configFiles::read);
        result.errors().forEach(err::println);
        err.flush();
        return result.configuration();
    }
}
