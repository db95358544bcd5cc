package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyArgumentsTest {

    private static List<String> splitArguments(String line) {
        return List.of(line.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "--verbose http, server",
        "-config /etc/o.json -debug http, server --config /etc/o.json",
        "--config=a --config b --discovery=true http, server --config a --config b",
        "-version, --version",
        "-grab-election -enable-database-update=1 http, server --grab-election --enable-database-update=true",
        "--grab-election=f http, server --grab-election=false",
    })
    void translatesTheArgumentsOfOrchestratorServiceScripts(String legacyArguments, String expected) {
        assertThat(LegacyArguments.translate(splitArguments(legacyArguments))).isEqualTo(splitArguments(expected));
    }

    @ParameterizedTest
    @CsvSource({"http", "http --config a", "server --config a", "-c clusters", "--verbose", "--config", "--wrong http"})
    void leavesOtherArgumentsUnchanged(String line) {
        assertThat(LegacyArguments.translate(splitArguments(line))).isEqualTo(splitArguments(line));
    }

    @Test
    void refusesToDisableDiscovery() {
        assertThatThrownBy(() -> LegacyArguments.translate(splitArguments("-discovery=false http")))
                .hasMessageContaining("discovery");
    }
}
