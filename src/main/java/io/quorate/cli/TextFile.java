package io.quorate.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Reads a file in UTF-8, or in UTF-16 with a byte order mark, which a redirection in Windows PowerShell writes. */
final class TextFile {

    static final String STANDARD_INPUT = "-";

    private TextFile() {}

    /** @throws CommandFailedException if the file cannot be read, is too long or has another encoding */
    static String read(String file, int maxBytes) {
        byte[] bytes = readBytes(file, maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new CommandFailedException(file + " has more than " + maxBytes + " bytes; split the file");
        }
        try {
            return new YamlUnicodeReader(new ByteArrayInputStream(bytes)).readAllAsString();
        } catch (IOException e) {
            throw new CommandFailedException(file + " is not UTF-8 text; save the file as UTF-8");
        }
    }

    private static byte[] readBytes(String file, int limit) {
        try {
            if (file.equals(STANDARD_INPUT)) {
                return System.in.readNBytes(limit);
            }
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                return in.readNBytes(limit);
            }
        } catch (NoSuchFileException e) {
            throw new CommandFailedException("Cannot read " + file + ": no such file");
        } catch (AccessDeniedException e) {
            throw new CommandFailedException("Cannot read " + file + ": permission denied");
        } catch (IOException e) {
            throw new CommandFailedException("Cannot read " + file + ": " + e.getMessage());
        }
    }
}
