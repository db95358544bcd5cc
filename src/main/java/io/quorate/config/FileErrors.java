package io.quorate.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Reads text files, and describes file errors in words that an operator can act on. */
public final class FileErrors {

    private FileErrors() {}

    /** Names the file and the reason for the error, because the JDK's own message is often only the file name. */
    public static String describe(FileSystemException e) {
        return "cannot use " + e.getFile() + ": " + (reason(e).equals(e.getFile()) ? "file system error" : reason(e));
    }

    /** Reads the file as UTF-8, or in the encoding of its byte order mark, which Windows programs write. */
    public static String readText(Path file) throws IOException {
        return new YamlUnicodeReader(new ByteArrayInputStream(Files.readAllBytes(file))).readAllAsString();
    }

    static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "it does not exist";
        }
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (e instanceof CharacterCodingException) {
            return "it is not UTF-8 text";
        }
        if (e instanceof InvalidPathException) {
            return "invalid file name";
        }
        // The message is safe to show: it names the path and the error, never the file's content, which may be secret.
        return String.valueOf(e.getMessage());
    }
}
