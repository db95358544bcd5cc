package io.quorate.app.cluster;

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

    private final Path baseFolder;
    private final Process namespaceProcess;

    PrivateRoot() throws IOException {
        assumeTrue(
                Commands.succeeds("unshare", "--mount", "true"),
                "mount namespaces are not allowed here (root is needed)");
        baseFolder = Files.createTempDirectory("quorate-root");
        namespaceProcess = new ProcessBuilder(
                        "bash",
                        "src/test/resources/packaging/private-root.sh",
                        baseFolder.toString(),
                        Path.of("").toRealPath().toString(),
                        System.getProperty("user.home") + "/.m2",
                        "/usr/share/maven")
                .redirectErrorStream(true)
                .start();
        String firstLine = String.valueOf(namespaceProcess.inputReader(UTF_8).readLine());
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
                Long.toString(namespaceProcess.pid()),
                "chroot",
                "--userspec=" + user,
                baseFolder + "/root",
                "env",
                "-i",
                "PATH=/usr/sbin:/usr/bin:/sbin:/bin"));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Builds a command line that runs a script beside the private root, with the root's folder as its first argument. */
    List<String> scriptOnRoot(String script) {
        return List.of(
                "nsenter",
                "--mount",
                "--target",
                Long.toString(namespaceProcess.pid()),
                "bash",
                Path.of(script).toAbsolutePath().toString(),
                baseFolder + "/root");
    }

    /** Runs a script that must succeed, and returns its output. */
    String run(String user, String script) {
        return Commands.run(command(user, "bash", "-ec", script).toArray(String[]::new))
                .strip();
    }

    /** Translates a path inside the private root to a path that the test's process can use. */
    Path file(String path) {
        return Path.of("/proc/" + namespaceProcess.pid() + "/root" + baseFolder + "/root" + path);
    }

    /** Unpacks the tarball into a directory, and mounts that read-only. */
    void unpackTarball(String directory) throws IOException {
        Files.copy(Distribution.tarball(), file("/tmp/quorate.tar.gz"));
        run("root", "d='" + directory + "'\n" + """
                mkdir -p "$d"
                tar -xzf /tmp/quorate.tar.gz -C "$d" --strip-components=1
                mount --bind -o ro "$d" "$d"
                """);
    }

    /** Mounts a temporary directory of the test at the same path in the private root, and makes the user its owner. */
    void shareDirectory(Path directory, String user) {
        Commands.run(
                "nsenter",
                "--mount",
                "--target",
                Long.toString(namespaceProcess.pid()),
                "mount",
                "--bind",
                "-o",
                "X-mount.mkdir",
                directory.toString(),
                baseFolder + "/root" + directory);
        run("root", "chown -R " + user + " '" + directory + "'");
    }

    @Override
    public void close() throws IOException {
        namespaceProcess.destroy();
        namespaceProcess.onExit().join();
        Files.delete(baseFolder);
    }
}
