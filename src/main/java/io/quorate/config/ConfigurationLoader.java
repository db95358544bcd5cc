package io.quorate.config;

import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads configuration files into a {@link Configuration}: parses them, substitutes variables, merges them, adds
 * credentials files, normalizes and validates. Continues after errors, so that one run reports all of them.
 *
 * <p>Every load starts from the defaults, so a key deleted from a file returns to its default.
 */
public final class ConfigurationLoader {

    private final ConfigEnvironment environment;

    public ConfigurationLoader(ConfigEnvironment environment) {
        this.environment = environment;
    }

    /** Reads the one file named on the command line. */
    public LoadResult load(Path file) {
        return load(List.of(file));
    }

    /** Reads the files in the default locations. Uses the default values if there are none. */
    public LoadResult loadDefaultFiles() {
        return load(defaultFiles());
    }

    /**
     * The files that exist in the default locations, lowest precedence first: orchestrator's files, then Quorate's.
     * Each name is looked up in {@code /etc}, {@code conf} and the working directory, in that order.
     */
    public List<Path> defaultFiles() {
        return Stream.of("orchestrator.conf.json", "quorate.conf.json")
                .flatMap(name ->
                        Stream.of(environment.systemDirectory().resolve(name), Path.of("conf", name), Path.of(name)))
                .filter(file -> Files.exists(resolvePath(file)))
                .toList();
    }

    /** Reads the files, each overriding the ones before. All of them must exist. */
    public LoadResult load(List<Path> files) {
        return load(List.of(), files, List.of());
    }

    /**
     * Reads the files together with overlays, which are extra files named in reload requests. The order of
     * precedence, lowest first, is {@code earlierOverlays}, {@code files}, {@code newOverlays}.
     */
    LoadResult load(List<SourceFile> earlierOverlays, List<Path> files, List<SourceFile> newOverlays) {
        Findings findings = new Findings(files);
        ValueReader reader = new ValueReader(environment, findings);
        ConfigMerger merger = new ConfigMerger(reader, findings);
        earlierOverlays.forEach(merger::add);
        boolean allFilesComplete = true;
        for (Path file : files) {
            SourceFile source = JsonSource.read(file, resolvePath(file), findings);
            merger.add(source);
            allFilesComplete &= source.isComplete();
        }
        newOverlays.forEach(merger::add);
        Configuration mergedConfig = merger.merged();
        warnAboutUnsupportedKeys(mergedConfig, findings);
        CopiedDefaultsCheck.check(mergedConfig, findings);
        Configuration withCredentials = new CredentialsStep(environment, reader, findings).apply(mergedConfig);
        Configuration configuration = NodeNames.resolveNodeList(
                        Normalization.normalize(withCredentials, findings), environment, findings)
                .withSecretVariables(reader.secretVariables());
        if (allFilesComplete) {
            // The checks would report false conflicts if part of a file could not be read.
            Checks.check(configuration, environment.features(), findings);
        }
        return new LoadResult(
                findings.hasErrors() ? Optional.empty() : Optional.of(configuration), findings.sorted(), files);
    }

    Path resolvePath(Path file) {
        return environment.workingDirectory().resolve(file);
    }

    private static void warnAboutUnsupportedKeys(Configuration mergedConfig, Findings findings) {
        for (String name : mergedConfig.explicitKeyNames()) {
            Key<?> key = Catalogue.get(name);
            if (key.status() instanceof Status.Unsupported unsupported
                    && !mergedConfig.get(key).equals(key.defaultValue())) {
                findings.warning(
                        mergedConfig.location(key),
                        name,
                        name + " is unsupported and ignored. " + unsupported.reason());
            }
        }
    }
}
