package io.quorate.health.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.InProcessClient;
import io.quorate.model.findings.FindingCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps the findings and the incident guides from giving advice that no test follows. */
class AdviceCoverageTest {

    private static final Pattern CODE =
            Pattern.compile("(?m)^quorate-client ([^#\n]+)|`(?:quorate-client )?([^`\n]+)`");

    @Test
    void aTestResolvesEveryFindingThatNeedsNoWorkOutsideQuorate() throws ClassNotFoundException {
        List<FindingCode> resolved = new ArrayList<>();
        for (Class<?> tests :
                List.of(Class.forName("io.quorate.app.AdviceIT"), ServiceFindingsTest.class, CopyFindingsTest.class)) {
            Stream.of(tests.getDeclaredMethods())
                    .flatMap(test -> Stream.ofNullable(test.getAnnotation(Resolves.class)))
                    .forEach(annotation -> resolved.addAll(List.of(annotation.value())));
        }

        assertThat(resolved)
                .hasSameElementsAs(Stream.of(FindingCode.values())
                        .filter(code -> code.remedy() == FindingCode.Remedy.QUORATE)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"troubleshooting.md", "recovery/other-problems.md", "recovery/after-a-failover.md"})
    void aTestRunsEveryCommandOfTheGuide(String page) throws IOException {
        String tests = Files.readString(Path.of("src/test/java/io/quorate/app/AdviceIT.java"));
        List<String> commands = CODE.matcher(Files.readString(Path.of("docs", page)))
                .results()
                .map(match -> Objects.requireNonNullElse(match.group(1), match.group(2)))
                .filter(code -> InProcessClient.isCommand(code.split(" ")[0]))
                // The reason and the recovery's number are examples.
                .map(command ->
                        command.replaceFirst(" (--reason .*|ID|\\d+)$", "").strip())
                .toList();

        assertThat(commands).isNotEmpty().allMatch(command -> tests.contains('"' + command));
    }
}
