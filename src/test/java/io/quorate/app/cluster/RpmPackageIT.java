package io.quorate.app.cluster;

import static io.quorate.app.cluster.PackagedService.CONFIGURATION_FILE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Installs the RPM with Debian's {@code rpm} in a {@link PrivateRoot}. A stand-in package satisfies the dependencies,
 * and a stand-in for {@code systemctl} records what the scriptlets ask of systemd.
 */
@Tag(Rotation.TAG)
class RpmPackageIT {

    private static final String RPM = "rpm --force-debian ";
    private static final String SYSTEM_TOOLS = "/bin/sh /usr/sbin/useradd bash coreutils sed util-linux";
    private static final String UNIT_FILE = "/usr/lib/systemd/system/quorate.service";

    @BeforeEach
    void assumeRpm() {
        Distribution.assumeInstalled("rpm");
    }

    @Test
    void theDigestsMatch() {
        assertThat(Commands.run("rpmkeys", "--checksig", "--verbose", rpmFile()))
                .contains("Header SHA256 digest: OK", "Payload SHA256 digest: OK");
    }

    @Test
    void hasTheFilesAndModesOfTheDebianPackage() {
        Stream<String> debianFiles = Commands.run(
                        "dpkg-deb", "--contents", Distribution.debianPackage().toString())
                .lines()
                .map(line -> line.replaceFirst(" .*? \\./", " /")
                        .replaceFirst("/$| -> .*", "")
                        .replaceFirst("^l\\S+", "lrwxrwxrwx")
                        .replace(" /lib/", " /usr/lib/")
                        .replace("vendor-completions", "site-functions"))
                .filter(line -> line.contains("quorate") && !line.matches(".* /usr/share/(doc|lintian)/.*"));

        // The Debian package sets the modes in /etc and /var when it is installed; PackagedService checks those.
        assertThat(query("[%{FILEMODES:perms} %{FILENAMES}\\n]"))
                .filteredOn(line -> !line.matches(".* /(etc|var)/.*"))
                .containsExactlyInAnyOrderElementsOf(
                        debianFiles.filter(line -> !line.contains(" /etc/")).toList());
        assertThat(query("[%{FILEFLAGS:fflags} %{FILENAMES}\\n]"))
                .filteredOn(line -> !line.startsWith(" "))
                .containsExactlyInAnyOrder("cn /etc/default/quorate", "cn " + CONFIGURATION_FILE);
    }

    @Test
    void theInstalledServiceRunsAndKeepsItsDataWhenReinstalledOrRemoved() throws IOException {
        try (PrivateRoot root = new PrivateRoot()) {
            PackagedService service = new PackagedService(root, UNIT_FILE);
            prepare(root, "jre-25-headless");
            root.run("root", RPM + "--install /tmp/quorate.rpm; " + RPM + "--verify quorate");
            assertThat(takeSystemdCalls(root)).containsExactly("--system daemon-reload");
            service.checkInstallation();
            String configuration = service.configure();
            service.whileRunning(() -> service.runClient("disable-global-recoveries"));
            String checksumsBefore = service.checksums();

            root.run("root", RPM + "--reinstall /tmp/quorate.rpm");
            assertThat(takeSystemdCalls(root))
                    .endsWith("--system try-restart quorate.service")
                    .noneMatch(call -> call.contains("disable"));
            assertThat(root.file(CONFIGURATION_FILE)).hasContent(configuration);

            assertThat(root.run("root", RPM + "--erase quorate 2>/dev/null; test ! -e /usr/share/quorate"))
                    .contains("/etc/quorate.", "/var/lib/quorate");
            assertThat(takeSystemdCalls(root))
                    .containsExactly("--system disable --now quorate.service", "--system daemon-reload");
            assertThat(root.file(CONFIGURATION_FILE + ".rpmsave")).hasContent(configuration);
            assertThat(service.checksums()).contains("quorate.db", "node.key").isEqualTo(checksumsBefore);
        }
    }

    @Test
    void anUpgradeNeedsARecentJavaAndKeepsAnEditedConfiguration() throws IOException {
        try (PrivateRoot root = new PrivateRoot()) {
            prepare(root, "jre-21-headless");
            installStub(root, "quorate", "older-quorate");
            Files.writeString(root.file(CONFIGURATION_FILE), "edited");
            assertThat(root.run("root", "! " + RPM + "--upgrade /tmp/quorate.rpm"))
                    .contains("jre-25-headless");

            installStub(root, "java", "jre-25-headless");
            root.run("root", RPM + "--upgrade /tmp/quorate.rpm");

            assertThat(root.run("root", RPM + "--query quorate") + ".rpm")
                    .isEqualTo(Distribution.rpm().getFileName().toString());
            assertThat(root.file(CONFIGURATION_FILE)).hasContent("edited");
            assertThat(root.file(CONFIGURATION_FILE + ".rpmnew"))
                    .hasSameTextualContentAs(Path.of("packaging/system/quorate.conf.json"));
        }
    }

    private static void prepare(PrivateRoot root, String java) throws IOException {
        Files.copy(Distribution.rpm(), root.file("/tmp/quorate.rpm"));
        Files.copy(Path.of("src/test/resources/packaging/stub.spec"), root.file("/tmp/stub.spec"));
        root.run("root", """
                mkdir -p /run/systemd/system
                rm -f /usr/bin/systemctl
                printf '#!/bin/sh\\necho "$*" >>/tmp/systemd-calls\\n' >/usr/bin/systemctl
                chmod +x /usr/bin/systemctl
                """);
        installStub(root, "system", SYSTEM_TOOLS + " " + java);
    }

    private static void installStub(PrivateRoot root, String name, String provides) {
        root.run("root", """
                rpmbuild --quiet -bb -D '_topdir /tmp/stubs' -D 'stub_name %1$s' -D 'stub_provides %2$s' /tmp/stub.spec
                %3$s --install /tmp/stubs/RPMS/noarch/%1$s-*.rpm
                """.formatted(name, provides, RPM));
    }

    private static List<String> takeSystemdCalls(PrivateRoot root) {
        return root.run("root", "cat /tmp/systemd-calls; rm /tmp/systemd-calls")
                .lines()
                .toList();
    }

    private static List<String> query(String format) {
        return Commands.run("rpm", "--query", "--package", "--queryformat", format, rpmFile())
                .lines()
                .toList();
    }

    private static String rpmFile() {
        return Distribution.rpm().toString();
    }
}
