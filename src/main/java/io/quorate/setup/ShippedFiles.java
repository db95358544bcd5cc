package io.quorate.setup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The files of {@code conf/} that the build copies into the jar. */
final class ShippedFiles {

    private ShippedFiles() {}

    static String read(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(ShippedFiles.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
