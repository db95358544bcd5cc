package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.TopologyKeys;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as templates and Windows programs write them. */
class FileFormsTest {

    private final Path directory;
    private final ConfigFiles files;

    FileFormsTest(@TempDir Path directory) {
        this.directory = directory;
        files = new ConfigFiles(directory);
    }

    @Test
    void readsQuotedNumbersAndFlags() {
        Configuration config = files.loadValid("{\"InstancePollSeconds\": \"7\", \"ReadOnly\": \"True\"}");

        assertThat(config.get(DiscoveryKeys.INSTANCE_POLL_SECONDS)).isEqualTo(7);
        assertThat(config.get(HttpSecurityKeys.READ_ONLY)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"5d", "5f", "0x1p3", "1,5", "", "Infinity"})
    void refusesTextThatIsNoPlainNumber(String text) {
        assertThat(files.errors("{\"InstancePollSeconds\": \"" + text + "\"}")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsAConfigurationAndASecretWithAByteOrderMark(Charset charset) throws IOException {
        Files.writeString(directory.resolve("secret"), "\uFEFFpässword\r\n", charset);
        Files.writeString(
                directory.resolve("a.json"), "\uFEFF{\"MySQLTopologyPassword\": \"${file:secret}\"}\r\n", charset);

        Configuration config = files.load("a.json").configuration().orElseThrow();

        assertThat(config.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD).reveal()).isEqualTo("pässword");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\uFEFF", ""})
    void aSyntaxErrorInUtf16ShowsNoSecret(String byteOrderMark) throws IOException {
        Files.writeString(
                directory.resolve("a.json"),
                byteOrderMark + "{\"MySQLTopologyPassword\": \"hunter2\" \"Debug\": true}",
                StandardCharsets.UTF_16LE);

        assertThat(files.load("a.json").errors())
                .singleElement()
                .satisfies(
                        error -> assertThat(error.toString().replace("\0", "").replace("\\u0000", ""))
                                .doesNotContain("hun"));
    }
}
