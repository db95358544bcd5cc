package io.quorate.cli;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Reads resources directly from the program's jar or class folder. A class loader would search all JDK modules first,
 * which takes longer than the rest of a command.
 */
final class BundledFiles {

    private static final String FOLDER = "io/quorate/cli/";

    private BundledFiles() {}

    /** @throws IOException if the file is missing */
    static String read(String name) throws IOException {
        CodeSource source = BundledFiles.class.getProtectionDomain().getCodeSource();
        if (source == null) {
            throw new IOException(name + ": cannot locate the program's files");
        }
        Path codeLocation;
        try {
            codeLocation = Path.of(source.getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IOException(name + ": " + source.getLocation() + " is not a valid path", e);
        }
        return Files.isDirectory(codeLocation)
                ? Files.readString(codeLocation.resolve(FOLDER + name))
                : readFromJar(codeLocation, name);
    }

    private static String readFromJar(Path jar, String name) throws IOException {
        try (ZipFile file = new ZipFile(jar.toFile())) {
            ZipEntry entry = file.getEntry(FOLDER + name);
            if (entry == null) {
                throw new IOException(name + " is missing from " + jar);
            }
            try (InputStream in = file.getInputStream(entry)) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }
}
