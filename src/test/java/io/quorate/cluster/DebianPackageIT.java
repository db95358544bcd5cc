package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.sandbox.FreePort;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/**
 * Installs the package with dpkg in a {@link PrivateRoot}. Because systemd does not run there, the test runs the
 * service's {@code ExecStart} command itself.
 */
class DebianPackageIT {

    private static final String CONFIGURATION_FILE = "/etc/quorate.conf.json";
    private static final String INSTALL_COMMAND = "dpkg --no-triggers --install /tmp/quorate.deb";

    private final String address = "127.0.0.1:" + FreePort.allocate();

    @Test
    void lintianReportsNothing() {
        Distribution.assumeInstalled("lintian");
        Commands.Outcome lintian = Commands.runUnchecked(List.of(
                "lintian",
                "--allow-root",
                "--no-cfg",
                "--fail-on",
                "error,warning",
                Distribution.debianPackage().toString()));
        assertThat(lintian.status()).as(lintian.output()).isZero();
    }

    @Test
    void theInstalledServicePerformsAFailoverAndKeepsItsDataWhenUpgradedRemovedOrPurged() throws IOException {
        Distribution.assumeInstalled("dpkg");
        Path packageFile = Distribution.debianPackage();
        assumeTrue(
                !Files.exists(Path.of(CONFIGURATION_FILE)) && !Files.exists(Path.of("/var/lib/quorate")),
                "Quorate is installed on this machine; the test must not start a copy of that node");
        try (PrivateRoot root = new PrivateRoot();
                SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(2)
                        .start()) {
            Files.copy(packageFile, root.file("/tmp/quorate.deb"));
            root.run("root", INSTALL_COMMAND);
            checkInstallation(root);
            String configuration = Files.readString(root.file(CONFIGURATION_FILE))
                    .replace("127.0.0.1:3000", address)
                    .replace("Password\": \"\"", "Password\": \"quorate\", \"MySQLHostnameResolveMethod\": \"none\"");
            Files.writeString(root.file(CONFIGURATION_FILE), configuration);

            String replicaKey = servers.replicas().get(0).key().toString();
            withRunningService(root, () -> {
                servers.servers().forEach(sandboxServer -> runClient(root, "discover " + sandboxServer.key()));
                runClient(root, "tag -i " + replicaKey + " --tag persisted=yes");
                awaitSuccess(root, "quorate-client -U http://" + address + " readiness " + replicaKey);
                PackagedFailover.killPrimaryAndAwaitFailover(servers, () -> serviceLog(root));
            });

            root.run("root", INSTALL_COMMAND);
            root.run("root", "dpkg --no-triggers --remove quorate; test ! -e /usr/share/quorate");
            root.run("root", INSTALL_COMMAND);
            assertThat(root.file(CONFIGURATION_FILE)).hasContent(configuration);
            withRunningService(
                    root,
                    () -> assertThat(runClient(root, "tags -i " + replicaKey)).contains("persisted=yes"));

            String checksumCommand = "find /var/lib/quorate -type f -exec sha256sum {} +";
            String checksumsBefore = root.run("quorate", checksumCommand);
            root.run("root", "dpkg --no-triggers --purge quorate");
            assertThat(root.file(CONFIGURATION_FILE)).doesNotExist();
            assertThat(root.run("quorate", checksumCommand)).isNotEmpty().isEqualTo(checksumsBefore);
        }
    }

    private static void checkInstallation(PrivateRoot root) {
        assertThat(root.run(
                                "root",
                                "stat -c '%U:%G %a' " + CONFIGURATION_FILE + " /etc/default/quorate /var/lib/quorate")
                        .lines())
                .containsExactly("root:quorate 640", "root:quorate 640", "quorate:quorate 750");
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

    private void withRunningService(PrivateRoot root, Runnable test) throws IOException {
        Properties systemdUnit = new Properties();
        try (BufferedReader reader = Files.newBufferedReader(root.file("/lib/systemd/system/quorate.service"))) {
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
            awaitSuccess(root, "curl --silent --fail --max-time 10 http://" + address + "/api/leader-check");
            test.run();
            node.destroy();
            PackagedFailover.await(() -> serviceLog(root), () -> !node.isAlive());
            assertThat(node.exitValue()).as(serviceLog(root)).isZero();
        } finally {
            node.destroyForcibly();
        }
    }

    private String runClient(PrivateRoot root, String arguments) {
        return root.run("nobody", "quorate-client -U http://" + address + " " + arguments);
    }

    private static void awaitSuccess(PrivateRoot root, String script) {
        PackagedFailover.await(
                () -> script + "\n" + serviceLog(root),
                () -> Commands.runUnchecked(root.command("nobody", "sh", "-c", script))
                                .status()
                        == 0);
    }

    private static String serviceLog(PrivateRoot root) {
        return root.run("root", "cat /tmp/service.log");
    }
}
