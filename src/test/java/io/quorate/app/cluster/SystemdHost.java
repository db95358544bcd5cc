package io.quorate.app.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A container that runs this machine's systemd in a {@link PrivateRoot}. It boots with no service but the journal. */
final class SystemdHost implements AutoCloseable {

    private final PrivateRoot root = new PrivateRoot();
    private final Process container;
    private final ProcessHandle systemd;

    /**
     * @param networkPrefix enters the host's network namespace
     * @param options for {@code systemd-nspawn}
     */
    SystemdHost(String name, List<String> networkPrefix, List<String> options) throws IOException {
        // Otherwise systemd would undo a crash before the test has seen its effect.
        Path dropIns = Files.createDirectories(root.file("/etc/systemd/system/service.d"));
        Files.writeString(dropIns.resolve("crash.conf"), "[Service]\nRestartPreventExitStatus=SIGKILL\n");

        List<String> command = new ArrayList<>(networkPrefix);
        command.addAll(root.scriptOnRoot("src/test/resources/packaging/systemd-host.sh"));
        command.add(name);
        command.addAll(options);
        container = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String pid = container.inputReader(UTF_8).readLine();
        if (pid == null) {
            root.close();
            throw new IOException("systemd did not boot on " + name + "; see the standard error");
        }
        systemd = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
        run("systemctl start basic.target");
    }

    ProcessHandle systemd() {
        return systemd;
    }

    /** Builds a command line that runs the script as root on the host. */
    List<String> command(String script) {
        return List.of(
                "nsenter",
                "--all",
                "--target",
                Long.toString(systemd.pid()),
                "env",
                "-i",
                "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
                Distribution.NO_CACHE,
                Distribution.JAVA_OPTIONS,
                "bash",
                "-c",
                script);
    }

    /** Runs a script that must succeed, and returns its output. */
    String run(String script) {
        Commands.Outcome outcome = Commands.runUnchecked(command("set -e; " + script));
        if (outcome.status() != 0) {
            throw new IllegalStateException(script + "\n" + outcome.output() + "\n" + journal());
        }
        return outcome.output().strip();
    }

    /** Translates a path on the host to a path that the test's process can use. */
    Path file(String path) {
        return Path.of("/proc/" + systemd.pid() + "/root" + path);
    }

    void installPackage() throws IOException {
        Files.copy(Distribution.debianPackage(), file("/tmp/quorate.deb"));
        run("dpkg --no-triggers --install /tmp/quorate.deb; rm /tmp/quorate.deb; printf '%s\\n' '"
                + Distribution.NO_CACHE + "' '" + Distribution.JAVA_OPTIONS + "' >>/etc/default/quorate");
    }

    /** Sends SIGKILL to the service, which stays down until it is started. */
    void crash(String service) {
        run("systemctl kill --signal=KILL " + service + " || true; systemctl stop " + service);
    }

    /** The log of all services, without the logins. */
    String journal() {
        return Commands.runUnchecked(
                        command("journalctl --no-pager --output=short-precise | grep -vE ' sshd\\[|was skipped'"))
                .output();
    }

    @Override
    public void close() throws IOException {
        container.getOutputStream().close();
        container.onExit().join();
        root.close();
    }
}
