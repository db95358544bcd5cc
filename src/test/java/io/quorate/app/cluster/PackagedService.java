package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.demo.sandbox.FreePort;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The service of the Debian package or the RPM, installed in a {@link PrivateRoot}. Because systemd does not run there,
 * this class runs the unit's {@code ExecStart} command itself.
 */
final class PackagedService {

    static final String CONFIGURATION_FILE = "/etc/quorate.conf.json";

    private final String address = "127.0.0.1:" + FreePort.allocate();
    private final PrivateRoot root;
    private final String unitFile;

    PackagedService(PrivateRoot root, String unitFile) {
        assumeTrue(
                !Files.exists(Path.of(CONFIGURATION_FILE)) && !Files.exists(Path.of("/var/lib/quorate")),
                "Quorate is installed on this machine; the test must not start a copy of that node");
        this.root = root;
        this.unitFile = unitFile;
    }

    void checkInstallation() throws IOException {
        assertThat(root.run("quorate", ManualPaths.scriptThatPrintsMissingPaths()))
                .isEmpty();
        assertThat(root.run("root", """
                cd /
                stat -c '%n %U:%G %a' etc/quorate.conf.json etc/default/quorate etc/quorate var/{lib,cache,log}/quorate
                ls -A etc/quorate
                """).lines())
                .containsExactly(
                        "etc/quorate.conf.json root:quorate 640",
                        "etc/default/quorate root:quorate 640",
                        "etc/quorate root:quorate 750",
                        "var/lib/quorate quorate:quorate 750",
                        "var/cache/quorate quorate:quorate 750",
                        "var/log/quorate quorate:quorate 750");
        assertThat(root.run("nobody", "quorate --version")).contains(Distribution.VERSION);
        assertThat(root.run("nobody", """
                set +e
                . /usr/share/bash-completion/completions/quorate
                . /usr/share/bash-completion/completions/quorate-client
                COMP_LINE='quorate check-c' COMP_WORDS=(quorate check-c) COMP_CWORD=1
                _complete_quorate; echo "${COMPREPLY[@]}"
                COMP_LINE='quorate-client readin' COMP_POINT=21
                _quorate_client quorate-client; echo "${COMPREPLY[@]}"
                """)).contains("check-config", "readiness");
    }

    /** Edits the packaged configuration and adds a key file, as an administrator does. Returns the configuration. */
    String configure() throws IOException {
        String configuration = Files.readString(root.file(CONFIGURATION_FILE))
                .replace("127.0.0.1:3000", address)
                .replace("Password\": \"\"", "Password\": \"quorate\", \"MySQLHostnameResolveMethod\": \"none\"");
        Files.writeString(root.file(CONFIGURATION_FILE), configuration);
        root.run("root", "echo key >/tmp/node.key; install -o quorate -m 600 /tmp/node.key /etc/quorate/");
        return configuration;
    }

    /** The checksums of the node's data and keys, as the service's user reads them. */
    String checksums() {
        return root.run("quorate", "find /var/lib/quorate /etc/quorate -type f -exec sha256sum {} +");
    }

    void whileRunning(Runnable test) throws IOException {
        Properties systemdUnit = new Properties();
        try (BufferedReader reader = Files.newBufferedReader(root.file(unitFile))) {
            systemdUnit.load(reader);
        }
        Process node = new ProcessBuilder(root.command(
                        systemdUnit.getProperty("User"),
                        systemdUnit.getProperty("Environment"),
                        Distribution.JAVA_OPTIONS,
                        "sh",
                        "-c",
                        "cd " + systemdUnit.getProperty("WorkingDirectory") + " && exec "
                                + systemdUnit.getProperty("ExecStart")))
                .redirectErrorStream(true)
                .redirectOutput(root.file("/tmp/service.log").toFile())
                .start();
        try {
            awaitSuccess("curl --silent --fail --max-time 10 http://" + address + "/api/leader-check");
            test.run();
            node.destroy();
            PackagedFailover.await(this::log, () -> !node.isAlive());
            assertThat(node.exitValue()).as(log()).isZero();
        } finally {
            node.destroyForcibly();
        }
    }

    String runClient(String arguments) {
        return root.run("nobody", clientCommand(arguments));
    }

    void awaitClientSuccess(String arguments) {
        awaitSuccess(clientCommand(arguments));
    }

    String log() {
        return root.run("root", "cat /tmp/service.log");
    }

    private String clientCommand(String arguments) {
        return "quorate-client -U http://" + address + " " + arguments;
    }

    private void awaitSuccess(String script) {
        PackagedFailover.await(
                () -> script + "\n" + log(),
                () -> Commands.runUnchecked(root.command("nobody", "sh", "-c", script))
                                .status()
                        == 0);
    }
}
