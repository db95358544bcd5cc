package io.quorate.adapters.hooks;

import io.quorate.base.dns.LocalHostName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The name that {@code hostname} prints, which is what orchestrator gives its hooks. */
final class HostName {

    static final String VALUE = read();

    private HostName() {}

    /**
     * Reads the name from the kernel if possible, because the JDK's method also resolves the name and could wait for
     * DNS during a failover.
     */
    private static String read() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException notLinux) {
            return LocalHostName.fromOperatingSystem().orElse("localhost");
        }
    }
}
