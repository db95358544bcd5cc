package io.quorate.adapters.hooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.config.hooks.HookPoint;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs {@code conf/hooks/restart-systemd} with its default commands, and stand-ins for SSH and systemd. The real apt
 * simulates its installations in a temporary root.
 */
class RestartHookScriptTest {

    /** Modelled on MySQL's packages for Debian. {@code V} stands for the package's own version. */
    private static final Map<String, String> DEPENDENCIES = Map.of(
            "mysql-server", "mysql-community-server (= V)",
            "mysql-community-server", "mysql-common (>= V), mysql-client (= V), mysql-community-server-core (= V)",
            "mysql-community-server-core", "",
            "mysql-client", "mysql-community-client (= V)",
            "mysql-community-client", "mysql-common (>= V), mysql-community-client-core (= V)",
            "mysql-community-client-core", "mysql-community-client-plugins (= V)",
            "mysql-community-client-plugins", "",
            "mysql-common", "");

    @TempDir
    Path folder;

    @BeforeEach
    void installStandIns() throws IOException {
        Files.writeString(folder.resolve("pid"), "100\n");
        Files.writeString(folder.resolve("calls"), "");
        program("local-shell", "exec sh -c \"$2\"");
        program("systemctl", "if [ $1 = show ]; then cat pid; else echo \"systemctl $*\" >>calls; fi");
    }

    /** Creates a root in which 8.4.0 is installed, and a repository with later releases. */
    private void createAptRoot() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/apt-get")), "apt is not installed");
        for (String directory : List.of(
                "etc/apt/apt.conf.d",
                "etc/apt/preferences.d",
                "var/lib/dpkg",
                "var/cache/apt",
                "var/lib/apt",
                "repository")) {
            Files.createDirectories(folder.resolve(directory));
        }
        Files.writeString(folder.resolve("apt.conf"), """
                Dir "%1$s";
                Dir::State::status "%1$s/var/lib/dpkg/status";
                APT::Get::Simulate "true";
                APT::Sandbox::User "";
                """.formatted(folder));
        Files.writeString(
                folder.resolve("etc/apt/sources.list"), "deb [trusted=yes] file:" + folder + "/repository ./\n");
        Files.writeString(folder.resolve("var/lib/dpkg/status"), packages("8.4.0", "Status: install ok installed"));
        Files.writeString(
                folder.resolve("repository/Packages"),
                Stream.of("8.4.1", "8.4.10", "8.4.2", "8.40.0", "9.1.0")
                        .map(release -> packages(release, "Filename: simulated.deb\nSize: 1"))
                        .collect(Collectors.joining()));
    }

    private static String packages(String release, String fields) {
        String version = release + "-1debian12";
        return DEPENDENCIES.entrySet().stream()
                .map(entry -> "Package: %s\nVersion: %s\nArchitecture: all\nDepends: %s\n%s\n\n"
                        .formatted(entry.getKey(), version, entry.getValue().replace("V)", version + ")"), fields))
                .collect(Collectors.joining());
    }

    /** The packages that apt would install, each with its release. */
    private Map<String, String> installed() throws IOException {
        return Pattern.compile("(?m)^Inst (\\S+) .*?\\(([0-9.]+)-")
                .matcher(Files.readString(folder.resolve("state/3306.log")))
                .results()
                .collect(Collectors.toMap(match -> match.group(1), match -> match.group(2)));
    }

    private void program(String name, String body) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\ncd '" + folder + "'\n" + body + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private boolean run(String id, String version) {
        String command = "PATH='" + folder + "':$PATH RESTART_SSH=local-shell RESTART_STATE='" + folder
                + "/state' APT_CONFIG='" + folder + "/apt.conf' "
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

    @ParameterizedTest
    @CsvSource({"8.4.1, 8.4.1", "8.4.2, 8.4.2", "8.4, 8.4.10"})
    void anUpgradeInstallsAllPackagesInTheRequestedVersion(String version, String release) throws IOException {
        createAptRoot();

        assertThat(run("a", version)).isTrue();

        assertThat(installed()).containsOnlyKeys(DEPENDENCIES.keySet());
        assertThat(installed().values()).containsOnly(release);
        assertThat(calls()).containsExactly("systemctl restart mysql");
    }

    @Test
    void aVersionThatTheRepositoryLacksRestartsNothing() throws IOException {
        createAptRoot();
        Files.writeString(
                folder.resolve("repository/Packages"), packages("8.4.10", "Filename: simulated.deb\nSize: 1"));

        assertThat(run("a", "8.4.1")).isFalse();

        assertThat(installed()).isEmpty();
        assertThat(calls()).isEmpty();
    }

    @Test
    void aServerThatThePackageHasRestartedIsNotRestartedAgain() throws IOException {
        createAptRoot();
        program("apt-get", "/usr/bin/apt-get \"$@\" && echo 200 >pid");

        assertThat(run("a", "8.4")).isTrue();

        assertThat(calls()).isEmpty();
    }

    @Test
    void aFailedInstallationRestartsNothingAndCanBeRepeated() throws IOException {
        createAptRoot();
        program("apt-get", "[ $1 = update ] && exec /usr/bin/apt-get update; exit 100");
        assertThat(run("a", "8.4")).isFalse();
        assertThat(calls()).isEmpty();

        Files.delete(folder.resolve("apt-get"));
        assertThat(run("a", "8.4")).isTrue();
        assertThat(calls()).containsExactly("systemctl restart mysql");
    }
}
