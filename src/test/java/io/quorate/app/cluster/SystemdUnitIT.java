package io.quorate.app.cluster;

import static io.quorate.app.cluster.DocumentedCommandShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the Debian package's unit under systemd. */
@Tag(Rotation.TAG)
class SystemdUnitIT {

    private static final String HEALTH = "curl -fsS http://127.0.0.1:3000/api/health";
    private static final String FINDINGS = "curl -fsS http://127.0.0.1:3000/api/v2/findings";

    @Test
    void systemctlWaitsForTheNodeAndFailsWithABadConfiguration() throws IOException, InterruptedException {
        Distribution.debianPackage();
        List.of("systemd-nspawn", "curl").forEach(Distribution::assumeInstalled);
        try (SystemdHost host = new SystemdHost("node", List.of(), List.of("--private-network"))) {
            host.installPackage();
            Path file = host.file(PackagedService.CONFIGURATION_FILE);
            String valid = Files.readString(file);
            String invalid = valid.replace("[\"*\"]", "7");

            Files.writeString(file, invalid);
            assertThat(statusOf(host, "systemctl start quorate")).isNotZero();
            host.run("systemctl stop quorate");

            Files.writeString(file, valid);
            host.run("systemctl start --no-block quorate; systemctl reload quorate; " + HEALTH);
            assertThat(host.run("systemctl show --value --property=NRestarts quorate"))
                    .isEqualTo("0");

            host.run("systemctl restart quorate; " + HEALTH + "; systemctl reload quorate");
            String pid = host.run("systemctl show --value --property=MainPID quorate");

            Files.writeString(file, invalid);
            assertThat(statusOf(host, "systemctl reload quorate")).isNotZero();
            eventually(() -> assertThat(host.run(FINDINGS)).contains("\"reload_failed\""));
            assertThat(host.journal()).contains("RecoverMasterClusterFilters");
            host.run(HEALTH);

            Files.writeString(file, valid);
            host.run("systemctl reload quorate");
            eventually(() -> assertThat(host.run(FINDINGS)).doesNotContain("\"reload_failed\""));
            assertThat(host.run("systemctl show --value --property=MainPID quorate"))
                    .isEqualTo(pid);

            Files.writeString(file, invalid);
            assertThat(statusOf(host, "systemctl restart quorate")).isNotZero();
        }
    }

    private static int statusOf(SystemdHost host, String script) {
        return Commands.runUnchecked(host.command(script)).status();
    }
}
