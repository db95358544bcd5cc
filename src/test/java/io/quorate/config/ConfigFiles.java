package io.quorate.config;

import static io.quorate.config.ConfigEnvironmentFixtures.environmentWithoutDns;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A directory with configuration files, for tests. */
public final class ConfigFiles {

    private final Path directory;
    private final Map<String, String> variables;

    public ConfigFiles(Path directory) {
        this(directory, Map.of());
    }

    private ConfigFiles(Path directory, Map<String, String> variables) {
        this.directory = directory;
        this.variables = variables;
    }

    ConfigFiles withVariables(Map<String, String> environment) {
        return new ConfigFiles(directory, environment);
    }

    ConfigFiles write(String name, String text) {
        try {
            Path file = directory.resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    ConfigEnvironment configEnvironment() {
        return environmentWithoutDns(directory, directory.resolve("etc"), variables);
    }

    ConfigurationLoader loader() {
        return new ConfigurationLoader(configEnvironment());
    }

    LoadResult load(String... names) {
        return loader().load(Stream.of(names).map(Path::of).toList());
    }

    /** Loads one file with this text. */
    LoadResult loadText(String text) {
        return write("a.json", text).load("a.json");
    }

    /** Loads one file with this text, which must have no errors. */
    public Configuration loadValid(String text) {
        LoadResult result = loadText(text);
        return result.configuration()
                .orElseThrow(() -> new AssertionError("the configuration was refused: " + result.findings()));
    }

    /** Loads one file with this text and returns its formatted errors. */
    List<String> errors(String text) {
        return loadText(text).errors().stream().map(Finding::toString).toList();
    }

    /** Loads one file with this text and returns its formatted warnings. */
    List<String> warnings(String text) {
        return loadText(text).warnings().stream().map(Finding::toString).toList();
    }
}
