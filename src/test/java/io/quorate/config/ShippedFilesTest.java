package io.quorate.config;

import static io.quorate.config.ConfigEnvironmentFixtures.environmentWithoutDns;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The sample and packaged configuration files must be secure as shipped. */
class ShippedFilesTest {

    private static final Path PACKAGED_CONFIG = Path.of("packaging/system/quorate.conf.json");
    private static final Map<String, String> SECRETS = Map.of(
            "QUORATE_TOPOLOGY_PASSWORD", "a",
            "QUORATE_BACKEND_PASSWORD", "b",
            "QUORATE_AUTH_PASSWORD", "c",
            "EVENTS_TOKEN", "d");

    /** Excludes the full sample, which only lists the defaults and is not meant to be run. */
    static List<Path> files() throws IOException {
        try (Stream<Path> samples = Files.list(Path.of("conf"))) {
            return Stream.concat(samples, Stream.of(PACKAGED_CONFIG))
                    .filter(file -> file.toString().endsWith(".conf.json") && !file.endsWith("quorate-full.conf.json"))
                    .sorted()
                    .toList();
        }
    }

    private static LoadResult load(Path file, Map<String, String> variables) {
        return new ConfigurationLoader(environmentWithoutDns(Path.of(""), Path.of("no-etc"), variables)).load(file);
    }

    private static boolean isNote(Finding finding) {
        return finding.severity() == Finding.Severity.NOTE;
    }

    @ParameterizedTest
    @MethodSource("files")
    void noPortIsOpenWithoutAuthenticationAndEncryption(Path file) {
        LoadResult result = load(file, SECRETS);
        assertThat(result.findings()).isEmpty();
        assertThat(SecurityChecks.of(result.configuration().orElseThrow())).allMatch(ShippedFilesTest::isNote);
    }

    @ParameterizedTest
    @MethodSource("files")
    void anUnsetVariableDoesNotOpenAPortWithAnEmptyPassword(Path file) {
        assertThat(load(file, Map.of()).configuration().map(SecurityChecks::of).orElse(List.of()))
                .allMatch(ShippedFilesTest::isNote);
    }

    @ParameterizedTest
    @MethodSource("files")
    void aFileThatTurnsOnFailoverIsLossless(Path file) {
        Configuration config = load(file, SECRETS).configuration().orElseThrow();
        boolean failsOver =
                !config.get(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS).isEmpty();
        assertThat(config.get(DurabilityKeys.DURABILITY).equals("lossless")).isEqualTo(failsOver);
    }

    /** dpkg replaces an unmodified file without asking, so a change here would change running installations. */
    @Test
    void debianConfigurationKeepsItsRecoveryFilterAndHasNoSeeds() {
        Configuration debianConfiguration =
                load(PACKAGED_CONFIG, Map.of()).configuration().orElseThrow();
        assertThat(debianConfiguration.get(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS))
                .containsExactly("*");
        assertThat(debianConfiguration.get(DiscoveryKeys.DISCOVERY_SEEDS)).isEmpty();
    }
}
