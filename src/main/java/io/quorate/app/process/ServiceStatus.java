package io.quorate.app.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the systemd unit that the node has started, and how a reload has ended. The unit's {@code service.sh} waits for these
 * files. Java cannot send the datagrams of {@code sd_notify}, and that protocol has no result for a reload.
 */
public final class ServiceStatus {

    private static final Logger LOG = LoggerFactory.getLogger(ServiceStatus.class);

    private ServiceStatus() {}

    public static void reportStarted() {
        write("started", "");
    }

    public static void reportReload(boolean isAccepted, String message) {
        write(isAccepted ? "reloaded" : "rejected", message + "\n");
    }

    private static void write(String name, String text) {
        String folder = System.getenv("QUORATE_SERVICE_DIRECTORY");
        if (folder == null) {
            return;
        }
        try {
            Path draft = Files.writeString(Files.createTempFile(Path.of(folder), name, ".new"), text);
            Files.move(draft, Path.of(folder, name), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.error(
                    "Cannot write to {}, so systemctl does not learn that the node has {}: {}",
                    folder,
                    name,
                    ErrorText.of(e));
        }
    }
}
