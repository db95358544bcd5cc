package io.quorate.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Implements {@code quorate check-config}: checks configuration files and reports the findings, without starting
 * anything.
 */
public final class CheckConfig {

    /**
     * The output of the command.
     *
     * @param text the lines to print, each ending in a line terminator
     * @param exitCode 0 if the configuration is usable, otherwise 1
     */
    public record Report(String text, int exitCode) {}

    private CheckConfig() {}

    /** Checks the files together, each overriding the ones before. Without files, checks the default locations. */
    public static Report run(List<Path> files, ConfigEnvironment environment) {
        ConfigurationLoader loader = new ConfigurationLoader(environment);
        LoadResult initialResult = files.isEmpty() ? loader.loadDefaultFiles() : loader.load(files);
        List<Finding> findings = new ArrayList<>(initialResult.findings());
        initialResult.configuration().map(SecurityChecks::of).ifPresent(findings::addAll);
        initialResult
                .configuration()
                .map(config -> UsabilityChecks.of(config, environment.workingDirectory()))
                .ifPresent(findings::addAll);
        initialResult
                .configuration()
                .map(config -> TlsFileChecks.of(config, environment.workingDirectory(), file -> Optional.empty()))
                .ifPresent(findings::addAll);
        initialResult
                .configuration()
                .map(config -> UpgradeNotes.of(config, environment.workingDirectory()))
                .ifPresent(findings::addAll);
        LoadResult result = new LoadResult(
                initialResult.configuration().filter(config -> findings.stream().noneMatch(Finding::isError)),
                findings,
                initialResult.files());
        String lines = result.findings().stream()
                .map(finding -> finding + System.lineSeparator())
                .collect(Collectors.joining());
        return new Report(
                lines + summary(result) + System.lineSeparator(),
                result.configuration().isPresent() ? 0 : 1);
    }

    private static String summary(LoadResult result) {
        String fileNames = result.files().isEmpty()
                ? "no configuration file found, using defaults"
                : result.files().stream().map(Path::toString).collect(Collectors.joining(", "));
        int errors = result.errors().size();
        int warnings = result.warnings().size();
        return fileNames + ": " + pluralize(errors, "error") + ", " + pluralize(warnings, "warning");
    }

    private static String pluralize(int number, String noun) {
        return (number == 0 ? "no" : number) + " " + noun + (number == 1 ? "" : "s");
    }
}
