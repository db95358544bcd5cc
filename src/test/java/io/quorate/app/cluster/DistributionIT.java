package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the checksums, the bill of materials and the manual with the files that the build has written. */
class DistributionIT {

    @TempDir
    static Path unpacked;

    @BeforeAll
    static void unpackTarball() {
        Commands.run(
                "tar", "-xzf", Distribution.tarball().toString(), "-C", unpacked.toString(), "--strip-components=1");
    }

    @Test
    void theChecksumsCoverEveryArtifactAndMatch() throws IOException {
        Path target = Path.of("target").toAbsolutePath();
        Stream<Path> packages = Stream.of(
                Distribution.tarball(),
                Distribution.debianPackage(),
                Distribution.rpm(),
                Distribution.billOfMaterials());

        String report = Commands.run(
                "env",
                "--chdir=" + target,
                "LC_ALL=C",
                "sha256sum",
                "--check",
                "--strict",
                Distribution.checksums().toString());

        try (Stream<Path> clientFiles = Files.find(
                Distribution.clientRepository(),
                Integer.MAX_VALUE,
                (file, attributes) -> file.toString().matches(".*\\.(jar|pom)"))) {
            assertThat(report.lines())
                    .containsExactlyInAnyOrderElementsOf(Stream.concat(packages, clientFiles)
                            .map(file -> target.relativize(file) + ": OK")
                            .toList());
        }
    }

    @Test
    void theBillOfMaterialsListsExactlyTheShippedLibraries() throws IOException {
        JsonNode bill =
                new ObjectMapper().readTree(Distribution.billOfMaterials().toFile());
        List<String> shipped = Commands.run(
                        "env", "--chdir=" + unpacked.resolve("lib/third-party"), "sh", "-c", "sha256sum *")
                .lines()
                .toList();

        assertThat(bill.path("bomFormat").asText()).isEqualTo("CycloneDX");
        assertThat(bill.at("/metadata/component/version").asText()).isEqualTo(Distribution.VERSION);
        assertThat(bill.path("components").valueStream().map(DistributionIT::checksumLine))
                .containsExactlyInAnyOrderElementsOf(shipped);
    }

    @Test
    void theTarballHasTheSharedFilesThatTheGuidesName() throws IOException {
        assertThat(ManualPaths.all())
                .filteredOn(path -> path.startsWith("/usr/share/quorate"))
                .allSatisfy(path -> assertThat(Path.of(path.replace("/usr/share/quorate", unpacked.toString())))
                        .exists());
    }

    private static String checksumLine(JsonNode component) {
        String checksum = component
                .path("hashes")
                .valueStream()
                .filter(hash -> hash.path("alg").asText().equals("SHA-256"))
                .map(hash -> hash.path("content").asText())
                .findFirst()
                .orElse("none");
        return "%s  %s-%s.jar"
                .formatted(
                        checksum,
                        component.path("name").asText(),
                        component.path("version").asText());
    }
}
