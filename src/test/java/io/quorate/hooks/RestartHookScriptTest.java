package io.quorate.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code conf/hooks/restart-systemd} with its default commands, and stand-ins for the programs that they call. */
class RestartHookScriptTest {

    @TempDir
    Path folder;

    @BeforeEach
    void installStandIns() throws IOException {
        Files.writeString(folder.resolve("pid"), "100\n");
        Files.writeString(folder.resolve("calls"), "");
        program("local-shell", "exec sh -c \"$2\"");
        program("systemctl", "if [ $1 = show ]; then cat pid; else echo \"systemctl $*\" >>calls; fi");
        program("apt-get", "for last; do :; done; echo \"apt-get $1 $last\" >>calls");
    }

    private void program(String name, String body) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\ncd '" + folder + "'\n" + body + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private boolean run(String id, String version) {
        String command = "PATH='" + folder + "':$PATH RESTART_SSH=local-shell RESTART_STATE='" + folder + "/state' "
                + Path.of("conf/hooks/restart-systemd").toAbsolutePath();
        HookSettings settings =
                HookSettings.of(Map.of(HookPoint.RESTART, List.of(command)), "bash", Duration.ofMinutes(1), Set.of());
        return HookRunner.of(settings)
                .run(
                        HookPoint.RESTART,
                        new ServerRestart(id, new InstanceKey("db.invalid", 3306), version),
                        event -> {})
                .outcomes()
                .get(0)
                .isSuccess();
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(folder.resolve("calls"));
    }

    @Test
    void eachRestartIdRestartsTheServerOnce() throws IOException {
        assertThat(List.of(run("a", ""), run("a", ""), run("b", ""))).containsOnly(true);

        assertThat(calls()).containsExactly("systemctl restart mysql", "systemctl restart mysql");
    }

    @Test
    void anUpgradeInstallsTheVersionFirst() throws IOException {
        assertThat(run("a", "8.4")).isTrue();

        assertThat(calls())
                .containsExactly(
                        "apt-get update update",
                        "apt-get install mysql-community-server=8.4*",
                        "systemctl restart mysql");
    }

    @Test
    void aServerThatThePackageHasRestartedIsNotRestartedAgain() throws IOException {
        program("apt-get", "echo 200 >pid");

        assertThat(run("a", "8.4")).isTrue();

        assertThat(calls()).isEmpty();
    }

    @Test
    void aFailedInstallationRestartsNothingAndCanBeRepeated() throws IOException {
        program("apt-get", "exit 100");
        assertThat(run("a", "8.4")).isFalse();
        assertThat(calls()).isEmpty();

        program("apt-get", "true");
        assertThat(run("a", "8.4")).isTrue();
        assertThat(calls()).containsExactly("systemctl restart mysql");
    }
}
