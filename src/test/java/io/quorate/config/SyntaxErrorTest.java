package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyntaxErrorTest {

    private final ConfigFiles files;

    SyntaxErrorTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    private String error(String text) {
        return files.errors(text).get(0);
    }

    @Test
    void showsThePositionAndAHint() {
        assertThat(error("{\n  \"ListenAddress\": \":3000\"\n  \"Debug\": true\n}"))
                .isEqualTo("""
                        a.json:3: error: not valid JSON at column 3: a comma is missing here, or there is an extra quote
                              "Debug": true
                              ^""");
    }

    @Test
    void explainsCommonMistakes() {
        assertThat(error("{\"Debug\": true")).contains("ends too early");
        assertThat(error("{\"WebMessage\": \"a\nb\"}")).contains("closing quote is missing");
        assertThat(error("{\"DataCenterPattern\": \"(a)\\.b\"}".replace("\\\\", "\\")))
                .contains("backslash");
        assertThat(error("{Debug: true}")).contains("key must be in double quotes");
        assertThat(error("{\"Debug\" true}")).contains("colon is missing");
        assertThat(error("{\"Debug\": yes}")).contains("true, false, null");
        assertThat(error("{\"Debug\": True}")).contains("true, false, null");
        assertThat(error("{\"WebMessage\": 'a'}")).contains("not single quotes");
        assertThat(error("# head\n{}")).contains("comments begin with //");
        assertThat(error("{\"DiscoverySeeds\": [\"a\" \"b\"]}")).contains("comma or a closing ]");
        assertThat(error("{\"DiscoverySeeds\": [\"a\"}")).contains("does not match");
        assertThat(error("{\"Debug\": }")).contains("a value is expected");
        assertThat(error("{\"InstancePollSeconds\": 05}")).contains("cannot have leading zeros");
    }

    @Test
    void explainsAFileThatIsNotAJsonObject() {
        assertThat(error("")).contains("begins with {");
        assertThat(error("[]")).contains("begins with {");
        assertThat(error("\"x\"")).contains("begins with {");
    }

    @Test
    void validatesKeysBeforeTheSyntaxError() {
        assertThat(files.errors("{\"Debug\": 1,\n \"ListenAddress\" }")).hasSize(2);
    }

    @Test
    void truncatesALongLineAroundTheError() {
        String text =
                "{" + "\"WebMessage\": \"x\",".repeat(50) + "Debug: 1" + ", \"WebMessage\": \"x\"".repeat(50) + "}";
        assertThat(error(text).lines().toList()).hasSize(3).allMatch(line -> line.length() < 180);
    }

    @Test
    void deepNestingIsReportedAsAnError() {
        assertThat(error("{\"DiscoverySeeds\": " + "[".repeat(5000))).contains("error");
    }
}
