package io.quorate.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A disposable copy-on-write view of the root file system, without the sources, Maven or javac. Processes inside it
 * use the machine's network.
 */
final class PrivateRoot implements AutoCloseable {

    private final Path base;
    private final Process namespace;

    PrivateRoot() throws IOException {
        assumeTrue(
                Commands.succeeds("unshare", "--mount", "true"),
                "mount namespaces are not allowed here (root is needed)");
        base = Files.createTempDirectory("quorate-root");
        namespace = new ProcessBuilder(
                        "bash",
                        "src/test/resources/packaging/private-root.sh",
                        base.toString(),
                        Path.of("").toRealPath().toString(),
                        System.getProperty("user.home") + "/.m2",
                        "/usr/share/maven")
                .redirectErrorStream(true)
                .start();
        String firstLine = String.valueOf(namespace.inputReader(UTF_8).readLine());
        if (!firstLine.equals("ready")) {
            close();
            assumeTrue(!firstLine.startsWith("mount:"), "overlay mounts are not allowed here: " + firstLine);
            throw new IOException("Cannot create a private root: " + firstLine);
        }
    }

    /**
     * Builds a command line that runs inside the private root with an empty environment. The arguments may begin with
     * variable assignments.
     */
    List<String> command(String user, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "nsenter",
                "--mount",
                "--target",
                Long.toString(namespace.pid()),
                "chroot",
                "--userspec=" + user,
                base + "/root",
                "env",
                "-i",
                "PATH=/usr/sbin:/usr/bin:/sbin:/bin"));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Runs a script that must succeed, and returns its output. */
    String run(String user, String script) {
        return Commands.run(command(user, "bash", "-ec", script).toArray(String[]::new))
                .strip();
    }

    /** Translates a path inside the private root to a path that the test's process can use. */
    Path file(String path) {
        return Path.of("/proc/" + namespace.pid() + "/root" + base + "/root" + path);
    }

    /** Unpacks the tarball into a directory, and mounts that read-only. */
    void unpack(String directory) throws IOException {
        Files.copy(Distribution.tarball(), file("/tmp/quorate.tar.gz"));
        run("root", "d='" + directory + "'\n" + """
                mkdir -p "$d"
                tar -xzf /tmp/quorate.tar.gz -C "$d" --strip-components=1
                mount --bind -o ro "$d" "$d"
                """);
    }

    /** Mounts a temporary directory of the test at the same path in the private root, and makes the user its owner. */
    void share(Path directory, String user) {
        Commands.run(
                "nsenter",
                "--mount",
                "--target",
                Long.toString(namespace.pid()),
                "mount",
                "--bind",
                "-o",
                "X-mount.mkdir",
                directory.toString(),
                base + "/root" + directory);
        run("root", "chown -R " + user + " '" + directory + "'");
    }

    @Override
    public void close() throws IOException {
        namespace.destroy();
        namespace.onExit().join();
        Files.delete(base);
    }
}
