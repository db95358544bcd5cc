package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.settings.RaftKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Run with {@code -Dquorate.write=true} to regenerate the files after a change to the catalogue. */
class GeneratedFilesTest {

    private static final Path SAMPLE = Path.of("conf", "quorate-full.conf.json");
    private static final Path PAGE = Path.of("docs/reference/configuration.md");
    private static final String FIRST_TABLE = "### Process, web, logging, audit\n";

    private static final ConfigEnvironment ENVIRONMENT = new ConfigEnvironment(
            Path.of(""), Path.of("no-etc"), Map.of("QUORATE_TOPOLOGY_PASSWORD", "x", "QUORATE_AUTH_PASSWORD", "x"));

    @Test
    void fullSampleMatchesTheCatalogue() throws IOException {
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(SAMPLE, FullSample.text());
        }
        assertThat(Files.readString(SAMPLE)).isEqualTo(FullSample.text());
    }

    @Test
    void referenceTablesMatchTheCatalogue() throws IOException {
        String page = Files.readString(PAGE);
        int start = page.indexOf(FIRST_TABLE);
        String introduction = start < 0 ? page : page.substring(0, start);
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(PAGE, introduction + ReferenceTable.markdown());
        }
        assertThat(Files.readString(PAGE)).isEqualTo(introduction + ReferenceTable.markdown());
    }

    @Test
    void fullSampleHasNoFindings() {
        LoadResult result = new ConfigurationLoader(ENVIRONMENT).load(SAMPLE);
        assertThat(result.findings()).isEmpty();
        assertThat(result.configuration().orElseThrow().given()).hasSizeGreaterThan(200);
    }

    @Test
    void singleNodeSampleHasAtMostSixKeysAndNoFindings() {
        LoadResult result = new ConfigurationLoader(ENVIRONMENT).load(Path.of("conf", "quorate-sqlite.conf.json"));
        assertThat(result.findings()).isEmpty();
        assertThat(result.configuration().orElseThrow().given()).hasSizeLessThanOrEqualTo(6);
    }

    @Test
    void raftSampleHasNoErrors() {
        LoadResult result =
                new ConfigurationLoader(ENVIRONMENT).load(List.of(Path.of("conf", "quorate-raft.conf.json")));
        assertThat(result.errors()).isEmpty();
        assertThat(result.configuration().orElseThrow().get(RaftKeys.LOG_MODE)).isEqualTo("raft");
    }
}
