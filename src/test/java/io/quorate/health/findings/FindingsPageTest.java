package io.quorate.health.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.findings.FindingCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the tables in {@code docs/reference/findings.md} against the code. To regenerate them, run with
 * {@code -Dquorate.write=true}.
 */
class FindingsPageTest {

    private static final Path PAGE = Path.of("docs/reference/findings.md");

    @ParameterizedTest
    @CsvSource({"cluster codes, false", "service codes, true"})
    void listsEveryCode(String section, boolean isAboutService) throws IOException {
        String table = Stream.of(FindingCode.values())
                .filter(code -> code.isAboutService() == isAboutService)
                .map(code -> "| `" + code.apiName() + "` | " + code.severity().apiName() + " | "
                        + (code.remedy() == FindingCode.Remedy.QUORATE ? "Quorate" : "outside") + " | " + code.meaning()
                        + " |\n")
                .collect(Collectors.joining("", "| Code | Severity | Remedy | Meaning |\n|---|---|---|---|\n", ""));
        String startMarker = "<!-- " + section + " -->\n";
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(startMarker) + startMarker.length())
                + table
                + page.substring(page.indexOf("<!-- end of " + section + " -->"));
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE)).isEqualTo(expected);
    }
}
