package io.quorate.config;

import static io.quorate.config.ConfigEnvironmentFixtures.environmentWithoutDns;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RaftKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Run with {@code -Dquorate.write=true} to regenerate the files after a change to the catalogue. */
class GeneratedFilesTest {

    private static final Path FULL_SAMPLE_FILE = Path.of("conf", "quorate-full.conf.json");
    private static final Path REFERENCE_PAGE = Path.of("docs/reference/configuration.md");
    private static final String FIRST_TABLE_HEADING = "### Process, web, logging, audit\n";

    private static final ConfigEnvironment ENVIRONMENT = environmentWithoutDns(
            Path.of(""), Path.of("no-etc"), Map.of("QUORATE_TOPOLOGY_PASSWORD", "x", "QUORATE_AUTH_PASSWORD", "x"));

    @Test
    void fullSampleMatchesTheCatalogue() throws IOException {
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(FULL_SAMPLE_FILE, FullSample.text());
        }
        assertThat(Files.readString(FULL_SAMPLE_FILE)).isEqualTo(FullSample.text());
    }

    @Test
    void referenceTablesMatchTheCatalogue() throws IOException {
        String page = Files.readString(REFERENCE_PAGE);
        int start = page.indexOf(FIRST_TABLE_HEADING);
        String introduction = start < 0 ? page : page.substring(0, start);
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(REFERENCE_PAGE, introduction + ReferenceTable.markdown());
        }
        assertThat(Files.readString(REFERENCE_PAGE)).isEqualTo(introduction + ReferenceTable.markdown());
    }

    @Test
    void tablesOfGrantsAndSettingsMatchTheCode() throws IOException {
        Path file = Path.of("docs/reference/prepare.md");
        String expected = PrepareTables.fill(Files.readString(file));
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(file, expected);
        }
        assertThat(Files.readString(file)).isEqualTo(expected);
    }

    @Test
    void aCopyOfTheFullSampleStatesNothing() {
        LoadResult result = new ConfigurationLoader(ENVIRONMENT).load(FULL_SAMPLE_FILE);
        assertThat(result.findings()).isEmpty();
        assertThat(result.configuration().orElseThrow().explicitKeyNames()).isEmpty();
    }

    @Test
    void singleNodeSampleHasAtMostSixKeysAndNoFindings() {
        LoadResult result = new ConfigurationLoader(ENVIRONMENT).load(Path.of("conf", "quorate-sqlite.conf.json"));
        assertThat(result.findings()).isEmpty();
        assertThat(result.configuration().orElseThrow().explicitKeyNames()).hasSizeLessThanOrEqualTo(6);
    }

    @Test
    void raftSampleHasNoErrors() {
        LoadResult result =
                new ConfigurationLoader(ENVIRONMENT).load(List.of(Path.of("conf", "quorate-raft.conf.json")));
        assertThat(result.errors()).isEmpty();
        assertThat(result.configuration().orElseThrow().get(RaftKeys.LOG_MODE)).isEqualTo("raft");
    }
}
