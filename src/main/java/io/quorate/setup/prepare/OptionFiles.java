package io.quorate.setup.prepare;

import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The option files for the servers' {@code conf.d} folders. */
record OptionFiles(Path folder, List<InstanceKey> servers) {

    /** A server reads a folder in alphabetical order, and the last value counts. */
    static final String INSTALLED_NAME = "zz-quorate.cnf";

    /** The systemd drop-in that keeps a shutdown from reporting waiting commits as successful. */
    private static final String STOP_GUARD = "quorate-stop.conf";

    /** Also true for the name that earlier manuals gave. */
    static boolean isInstalledCopy(String path) {
        return path.endsWith("quorate.cnf");
    }

    /** How to prevail over another option file that gives the variables wrong values. */
    static String adviceOn(String file, List<String> variables) {
        String folder = file.substring(0, file.lastIndexOf('/') + 1);
        boolean canFollow = folder.endsWith(".d/") && file.compareTo(folder + INSTALLED_NAME) < 0;
        return Printable.escapeLine(
                file + " sets " + String.join(", ", variables) + ", and overrides any file that is read before it. "
                        + (canFollow
                                ? "Use " + folder + INSTALLED_NAME + ", which is read later."
                                : "Remove those settings from that file."));
    }

    /** {@code HOST.cnf}, or {@code HOST-PORT.cnf} if several servers share the host. */
    Path pathOf(InstanceKey key) {
        boolean sharesHost = servers.stream()
                        .filter(other -> other.host().equals(key.host()))
                        .count()
                > 1;
        return folder.resolve(key.host() + (sharesHost ? "-" + key.port() : "") + ".cnf");
    }

    Path certificateOf(InstanceKey key) {
        return Path.of(pathOf(key).toString().replaceFirst("cnf$", "pem"));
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

    Path stopGuard() {
        return folder.resolve(STOP_GUARD);
    }

    void writeStopGuard() throws IOException {
        try (InputStream shipped = OptionFiles.class.getResourceAsStream("/io/quorate/setup/" + STOP_GUARD)) {
            Files.copy(Objects.requireNonNull(shipped), stopGuard(), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    void write(InstanceKey key, Map<String, String> options) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(pathOf(key), "# Written by quorate prepare for " + key + ".\n" + text(options));
        // The server runs as another user, and ignores a file that everyone may write.
        Files.setPosixFilePermissions(pathOf(key), PosixFilePermissions.fromString("rw-r--r--"));
    }
}
