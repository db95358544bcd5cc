package io.quorate.mutation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Replaces one piece of text in a copy of a source file.
 *
 * @param file relative to {@code src/main/java/io/quorate}, without the extension
 * @param text must occur exactly once
 */
public record Patch(String file, String text, String replacement) {

    private static final Path SOURCES = Path.of("src", "main", "java", "io", "quorate");

    /** Whether the text occurs exactly once in the source file. */
    public boolean isApplicable() {
        return occursOnceIn(readSource());
    }

    String applyTo(String source) {
        if (!occursOnceIn(source)) {
            throw new IllegalStateException(
                    "Update the patch of " + file + ", because this text does not occur exactly once: " + text);
        }
        return source.replace(text, replacement);
    }

    String readSource() {
        try {
            return Files.readString(SOURCES.resolve(file + ".java"));
        } catch (IOException e) {
            throw new UncheckedIOException("Update the patch of " + file + ", because that file cannot be read", e);
        }
    }

    private boolean occursOnceIn(String source) {
        int firstIndex = source.indexOf(text);
        return firstIndex >= 0 && firstIndex == source.lastIndexOf(text);
    }
}
