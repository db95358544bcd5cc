package io.quorate.app.cluster;

import static io.quorate.app.cluster.PackagedService.CONFIGURATION_FILE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Installs the package with dpkg in a {@link PrivateRoot}. */
@Tag(Rotation.TAG)
class DebianPackageIT {

    private static final String INSTALL_COMMAND = "dpkg --no-triggers --install /tmp/quorate.deb";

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
        try (PrivateRoot root = new PrivateRoot();
                SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_4)
                        .replicas(2)
                        .start()) {
            PackagedService service = new PackagedService(root, "/lib/systemd/system/quorate.service");
            Files.copy(packageFile, root.file("/tmp/quorate.deb"));
            root.run("root", INSTALL_COMMAND);
            service.checkInstallation();
            // A configuration from an earlier release may name the hook by this path.
            root.run("quorate", "test -x /usr/share/doc/quorate/conf/hooks/restart-systemd");
            String configuration = service.configure();
            // The packaged configuration makes the cluster lossless.
            servers.primary().execute("GRANT INSERT ON mysql.plugin TO quorate@'%'");

            String replicaKey = servers.replicas().get(0).key().toString();
            service.whileRunning(() -> {
                servers.servers().forEach(sandboxServer -> service.runClient("discover " + sandboxServer.key()));
                service.runClient("tag -i " + replicaKey + " --tag persisted=yes");
                service.awaitClientSuccess("readiness " + replicaKey);
                PackagedFailover.killPrimaryAndAwaitFailover(servers, service::log);
            });

            root.run("root", INSTALL_COMMAND);
            root.run("root", "dpkg --no-triggers --remove quorate; test ! -e /usr/share/quorate");
            root.run("root", INSTALL_COMMAND);
            assertThat(root.file(CONFIGURATION_FILE)).hasContent(configuration);
            service.whileRunning(
                    () -> assertThat(service.runClient("tags -i " + replicaKey)).contains("persisted=yes"));

            String checksumsBefore = service.checksums();
            assertThat(root.run("root", "dpkg --no-triggers --purge quorate 2>/dev/null"))
                    .contains("/etc/quorate.", "/var/lib/quorate");
            assertThat(root.file(CONFIGURATION_FILE)).doesNotExist();
            assertThat(service.checksums()).contains("quorate.db", "node.key").isEqualTo(checksumsBefore);
        }
    }
}
