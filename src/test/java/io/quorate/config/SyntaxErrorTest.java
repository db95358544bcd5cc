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

    private String firstError(String text) {
        return files.errors(text).get(0);
    }

    @Test
    void showsThePositionAndAHint() {
        assertThat(firstError("{\n  \"ListenAddress\": \":3000\"\n  \"Debug\": true\n}"))
                .isEqualTo("""
                        a.json:3: error: not valid JSON at column 3: a comma is missing here, or there is an extra quote
                              "Debug": true
                              ^""");
    }

    @Test
    void explainsCommonMistakes() {
        assertThat(firstError("{\"Debug\": true")).contains("ends too early");
        assertThat(firstError("{\"WebMessage\": \"a\nb\"}")).contains("closing quote is missing");
        assertThat(firstError("{\"DataCenterPattern\": \"(a)\\.b\"}".replace("\\\\", "\\")))
                .contains("backslash");
        assertThat(firstError("{Debug: true}")).contains("key must be in double quotes");
        assertThat(firstError("{\"Debug\" true}")).contains("colon is missing");
        assertThat(firstError("{\"Debug\": yes}")).contains("true, false, null");
        assertThat(firstError("{\"Debug\": True}")).contains("true, false, null");
        assertThat(firstError("{\"WebMessage\": 'a'}")).contains("not single quotes");
        assertThat(firstError("# head\n{}")).contains("comments begin with //");
        assertThat(firstError("{\"DiscoverySeeds\": [\"a\" \"b\"]}")).contains("comma or a closing ]");
        assertThat(firstError("{\"DiscoverySeeds\": [\"a\"}")).contains("does not match");
        assertThat(firstError("{\"Debug\": }")).contains("a value is expected");
        assertThat(firstError("{\"InstancePollSeconds\": 05}")).contains("cannot have leading zeros");
    }

    @Test
    void explainsAFileThatIsNotAJsonObject() {
        assertThat(firstError("")).contains("one JSON object");
        assertThat(firstError("[]")).contains("one JSON object");
        assertThat(firstError("\"x\"")).contains("one JSON object");
    }

    @Test
    void alsoReportsInvalidValuesThatPrecedeASyntaxError() {
        assertThat(files.errors("{\"Debug\": 1,\n \"ListenAddress\" }")).hasSize(2);
    }

    @Test
    void truncatesALongLineAroundTheError() {
        String text =
                "{" + "\"WebMessage\": \"x\",".repeat(50) + "Debug: 1" + ", \"WebMessage\": \"x\"".repeat(50) + "}";
        assertThat(firstError(text).lines().toList()).hasSize(3).allMatch(line -> line.length() < 180);
    }

    @Test
    void deepNestingIsReportedAsAnError() {
        assertThat(firstError("{\"DiscoverySeeds\": " + "[".repeat(5000))).contains("error");
    }
}
