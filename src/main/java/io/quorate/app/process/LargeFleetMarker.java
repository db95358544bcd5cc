package io.quorate.app.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that tells {@code bin/quorate} to turn on the optimising JIT compiler at the next start. A running JVM cannot
 * change its compiler. Not thread-safe.
 */
public final class LargeFleetMarker {

    private static final Logger LOG = LoggerFactory.getLogger(LargeFleetMarker.class);
    private static final int LARGE_FLEET = 2_000;

    private final Path file;
    private boolean isSet;

    public LargeFleetMarker(Path file) {
        this.file = file;
        this.isSet = Files.exists(file);
    }

    /** @param servers 0 is ignored, because a node knows no server until it has applied its log */
    public void update(int servers) {
        try {
            if (!isSet && servers >= LARGE_FLEET) {
                isSet = true;
                Files.createDirectories(file.toAbsolutePath().resolve("..").normalize());
                Files.writeString(file, "");
                LOG.info(
                        "This node monitors {} servers; from its next start, it uses the optimising JIT compiler and less CPU",
                        servers);
            } else if (isSet && servers > 0 && servers < LARGE_FLEET / 2) {
                isSet = false;
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.warn(
                    "Cannot update {}, which selects the JIT compiler; set QUORATE_CACHE to a writable directory: {}",
                    file,
                    e.toString());
        }
    }
}
