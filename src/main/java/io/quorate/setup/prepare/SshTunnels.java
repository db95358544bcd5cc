package io.quorate.setup.prepare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.adapters.mysql.connection.LocalSockets;
import io.quorate.base.text.ShellWord;
import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Forwards each server's local socket with {@code ssh}. The near ends are Unix sockets in a private folder, because a TCP
 * port would let every user of this machine log in as the administrator.
 */
final class SshTunnels implements LocalSockets, AutoCloseable {

    /** Where the packages for Debian and for RHEL put the socket. */
    private static final List<String> USUAL_SOCKETS = List.of("/run/mysqld/mysqld.sock", "/var/lib/mysql/mysql.sock");

    private static final String FOUND = "quorate-socket-";
    private static final String NOT_FOUND = "quorate-no-socket";

    private final Goal.Ssh ssh;
    private final Map<InstanceKey, Path> sockets = new HashMap<>();
    private final List<Process> processes = new ArrayList<>();

    SshTunnels(Goal.Ssh ssh) {
        this.ssh = ssh;
    }

    /** @throws IOException with the cause and the remedy */
    void open(InstanceKey key) throws IOException {
        List<String> candidates = ssh.socket().map(List::of).orElse(USUAL_SOCKETS);
        Path folder = deleteOnExit(Files.createTempDirectory("quorate-ssh"));
        List<String> command = new ArrayList<>(
                List.of("ssh", "-T", "-o", "ControlPath=none", "-o", "ConnectTimeout=10", "-l", ssh.user()));
        StringBuilder script = new StringBuilder();
        for (int i = 0; i < candidates.size(); i++) {
            command.addAll(List.of("-L", deleteOnExit(folder.resolve(FOUND + i)) + ":" + candidates.get(i)));
            // cat ends with its input, so no tunnel outlives this process.
            script.append("test -S " + ShellWord.of(candidates.get(i)) + " && echo " + FOUND + i + " && exec cat; ");
        }
        command.addAll(List.of("--", key.host(), script + "echo " + NOT_FOUND));

        Path errors = deleteOnExit(folder.resolve("errors"));
        Process process;
        try {
            process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
        } catch (IOException e) {
            throw new IOException("--ssh needs the program ssh: " + e.getMessage(), e);
        }
        processes.add(process);
        BufferedReader output = process.inputReader(UTF_8);
        // The remote shell's start-up files may print other lines.
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.matches(FOUND + "\\d")) {
                sockets.put(key, folder.resolve(line));
                return;
            }
            if (line.equals(NOT_FOUND)) {
                throw new IOException(key.host() + " has no socket at " + String.join(" or ", candidates)
                        + ". Start the server, or name its socket with --socket");
            }
        }
        throw new IOException("ssh " + ssh.user() + "@" + key.host() + " failed: "
                + Printable.escapeLine(
                        new String(Files.readAllBytes(errors), UTF_8).strip().replaceAll("\\s+", " "))
                + " Make that login work, or name another user with --ssh-user");
    }

    /** The JVM deletes in reverse order, so a folder is empty when its turn comes. */
    private static Path deleteOnExit(Path path) {
        path.toFile().deleteOnExit();
        return path;
    }

    @Override
    public Path socketOf(InstanceKey server) {
        return Objects.requireNonNull(sockets.get(server));
    }

    @Override
    public void close() {
        processes.forEach(Process::destroy);
    }
}
