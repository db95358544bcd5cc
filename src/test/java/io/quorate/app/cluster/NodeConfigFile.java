package io.quorate.app.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A node's configuration file, rewritten on every change. Each value is given as JSON text. */
final class NodeConfigFile {

    private final Path path;
    private final Map<String, String> settings;

    NodeConfigFile(Path path, Map<String, String> settings) {
        this.path = path;
        this.settings = new LinkedHashMap<>(settings);
        write();
    }

    Path path() {
        return path;
    }

    NodeConfigFile set(String name, String json) {
        settings.put(name, json);
        write();
        return this;
    }

    private void write() {
        try {
            Files.writeString(
                    path,
                    settings.entrySet().stream()
                            .map(setting -> "  " + jsonString(setting.getKey()) + ": " + setting.getValue())
                            .collect(Collectors.joining(",\n", "{\n", "\n}\n")));
        } catch (IOException e) {
            throw new UncheckedIOException(path + " cannot be written: " + e.getMessage(), e);
        }
    }

    /** Quotes the text as a JSON string, without escaping. */
    static String jsonString(String value) {
        return "\"" + value + "\"";
    }

    static String jsonArray(List<String> values) {
        return values.stream().map(NodeConfigFile::jsonString).collect(Collectors.joining(", ", "[", "]"));
    }
}
