package io.quorate.config;

import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.ProcessKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps track of overlays. An overlay is an extra configuration file that a reload request names, and that is applied
 * over the regular files. As in orchestrator, an overlay is read only once, and its values stay until a regular file or
 * a later overlay sets the same key. Not thread-safe.
 */
final class Overlays {

    private final ConfigurationLoader loader;
    private final Optional<List<String>> directories;
    private final Map<String, SourceFile.Entry> retainedEntries = new LinkedHashMap<>();

    Overlays(ConfigurationLoader loader, Configuration initialConfiguration) {
        this.loader = loader;
        this.directories = initialConfiguration
                .location(ProcessKeys.RELOAD_CONFIG_DIRECTORIES)
                .map(location -> initialConfiguration.get(ProcessKeys.RELOAD_CONFIG_DIRECTORIES));
    }

    /**
     * @throws IllegalArgumentException if the file is not allowed or not JSON; the message quotes none of its content
     */
    SourceFile read(String name, List<Path> regularFiles) {
        List<Path> allowedDirectories = directories
                .map(names -> names.stream().map(Path::of).map(loader::resolvePath))
                .orElseGet(() -> regularFiles.stream()
                        .map(file -> loader.resolvePath(file).resolveSibling(".")))
                .flatMap(directory -> realPath(directory).stream())
                .toList();
        Path file = realPath(loader.resolvePath(Path.of(name)))
                .filter(realFile -> allowedDirectories.stream().anyMatch(realFile::startsWith))
                .filter(Files::isRegularFile)
                .orElseThrow(() -> new IllegalArgumentException(name + " is not a file under ReloadConfigDirectories "
                        + allowedDirectories + "; move it there, or change that key and restart"));
        SourceFile source = JsonSource.read(file, file, new Findings(List.of(file)));
        if (!source.isComplete()) {
            throw new IllegalArgumentException(
                    name + " is not a readable JSON object; run 'quorate check-config' on it");
        }
        return source;
    }

    /**
     * Merges, from lowest to highest precedence, the values kept from earlier overlays, the regular files and the new
     * overlay.
     */
    LoadResult apply(LoadResult regularResult, Optional<SourceFile> newOverlay) {
        return retainedEntries.isEmpty() && newOverlay.isEmpty()
                ? regularResult
                : loader.load(
                        List.of(new SourceFile(List.copyOf(retainedEntries.values()), true)),
                        regularResult.files(),
                        newOverlay.stream().toList());
    }

    /**
     * Keeps the new overlay's values for later reloads, and drops the kept values that a regular file now sets. Call
     * after an accepted reload.
     */
    void retain(LoadResult regularResult, Optional<SourceFile> newOverlay) {
        regularResult
                .configuration()
                .ifPresent(regularConfig -> retainedEntries.keySet().removeAll(regularConfig.explicitKeyNames()));
        for (SourceFile.Entry entry : newOverlay.map(SourceFile::entries).orElse(List.of())) {
            Catalogue.findIgnoringCase(entry.name())
                    .ifPresent(key -> retainedEntries.put(key.aliasTarget().orElse(key.name()), entry));
        }
    }

    private static Optional<Path> realPath(Path path) {
        try {
            return Optional.of(path.toRealPath());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
