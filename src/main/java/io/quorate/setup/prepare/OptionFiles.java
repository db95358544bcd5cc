package io.quorate.setup.prepare;

import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The option files for the servers' {@code conf.d} folders. */
record OptionFiles(Path folder, List<InstanceKey> servers) {

    /** {@code HOST.cnf}, or {@code HOST-PORT.cnf} if several servers share the host. */
    Path pathOf(InstanceKey key) {
        boolean sharesHost = servers.stream()
                        .filter(other -> other.host().equals(key.host()))
                        .count()
                > 1;
        return folder.resolve(key.host() + (sharesHost ? "-" + key.port() : "") + ".cnf");
    }

    static String text(Map<String, String> options) {
        return options.entrySet().stream()
                .map(option -> option.getKey() + " = " + quoted(option.getValue()) + "\n")
                .collect(Collectors.joining("", "[mysqld]\n", ""));
    }

    private static String quoted(String value) {
        return value.matches("[\\w./:-]+")
                ? value
                : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }

    void write(InstanceKey key, Map<String, String> options) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(pathOf(key), "# Written by quorate prepare for " + key + ".\n" + text(options));
        // The server runs as another user, and ignores a file that everyone may write.
        Files.setPosixFilePermissions(pathOf(key), PosixFilePermissions.fromString("rw-r--r--"));
    }
}
