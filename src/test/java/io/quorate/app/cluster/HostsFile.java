package io.quorate.app.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.TreeMap;

/** A hosts file that replaces DNS for JVMs started with {@link #jvmOption}. Tests edit it to simulate DNS changes. */
final class HostsFile {

    private final Path path;
    private final Map<String, String> addresses = new TreeMap<>();

    HostsFile(Path folder) {
        this.path = folder.resolve("hosts");
        addresses.put(Commands.run("uname", "-n").strip(), "127.0.0.1");
        set("localhost", "127.0.0.1");
    }

    String jvmOption() {
        return "-Djdk.net.hosts.file=" + path;
    }

    void set(String name, String address) {
        addresses.put(name, address);
        try {
            Path temporaryFile = Files.write(
                    path.resolveSibling("hosts.new"),
                    addresses.entrySet().stream()
                            .map(entry -> entry.getValue() + " " + entry.getKey())
                            .toList());
            Files.move(temporaryFile, path, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(path + " cannot be written: " + e.getMessage(), e);
        }
    }
}
