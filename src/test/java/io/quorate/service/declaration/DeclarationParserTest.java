package io.quorate.service.declaration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.service.Rejected;
import io.quorate.service.declaration.DeclaredCluster.Values;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeclarationParserTest {

    private static final String YAML = """
            clusters:
              - alias: shop
                policy:
                  stallSeconds: 30
                servers:
                  db2:3306:
                    promotionRule: prefer
                    tags: {role: reports}
            """;

    private static final String JSON = """
            {
              "clusters": [{
                "alias": "shop",
                "policy": {"stallSeconds": 30},
                "servers": {"db2:3306": {"promotionRule": "prefer", "tags": {"role": "reports"}}}
              }]
            }
            """;

    private static List<DeclaredCluster> parse(String text) {
        Messages messages = new Messages("f");
        List<DeclaredCluster> clusters = DeclarationParser.parse(text, messages);
        messages.requireNoMistakes();
        return clusters;
    }

    private static Map<String, String> texts(Values values) {
        Map<String, String> texts = new TreeMap<>();
        values.byName().forEach((name, value) -> texts.put(name, value.text()));
        return texts;
    }

    private static List<Integer> linesOfMistakes(String text) {
        Rejected rejection = catchThrowableOfType(Rejected.class, () -> parse(text));
        assertThat(rejection).as("the rejection of %s", text).isNotNull();
        return String.valueOf(rejection.getMessage())
                .lines()
                .filter(line -> line.startsWith("f:"))
                .map(line -> Integer.parseInt(line.split(":", 3)[1]))
                .toList();
    }

    static Stream<String> spellings() {
        return Stream.of(
                YAML,
                JSON,
                "\uFEFF" + YAML,
                "\uFEFF" + JSON,
                YAML.replace("\n", "\r\n"),
                JSON.replace("\n", "\r\n"),
                YAML.replace("\n", "  \n"),
                YAML.strip(),
                YAML.replace(": ", ":\t"),
                YAML.replace("\n", "\t\n"),
                YAML.replace("\n", "\t# \uD83D\uDC2C\r\n\t\r\n"),
                YAML.replace("\n", "\n\t\n \t\n\t# note\n"),
                YAML.replace(": 30", ": !!str 30").replace("tags:", "tags: !!map"),
                "# fleet\n---\n" + YAML + "...\n",
                YAML + "---\n",
                "// fleet\n" + JSON.replace("30}", "30,}"),
                JSON.replace("  ", "\t"),
                "x-policy: &policy {stallSeconds: 30}\n" + YAML.replace("stallSeconds: 30", "<<: *policy"),
                "x-policy: &policy {stallSeconds: 1}\n" + YAML.replace(": 30", ": 30\n      <<: *policy"));
    }

    @ParameterizedTest
    @MethodSource("spellings")
    void everySpellingMeansTheSame(String text) {
        assertThat(parse(text)).singleElement().satisfies(cluster -> {
            assertThat(cluster.alias().orElseThrow().text()).isEqualTo("shop");
            assertThat(texts(cluster.policy().orElseThrow())).isEqualTo(Map.of("stallSeconds", "30"));
            assertThat(cluster.servers()).singleElement().satisfies(server -> {
                assertThat(server.name()).isEqualTo("db2:3306");
                assertThat(server.promotionRule().orElseThrow().text()).isEqualTo("prefer");
                assertThat(texts(server.tags())).isEqualTo(Map.of("role", "reports"));
            });
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "010", "1.10", "1e3", "0x1F", "2026-01-02", "12:30", "größe"})
    void aValueIsNeverConverted(String value) {
        assertThat(texts(parse(YAML.replace("reports", value))
                        .get(0)
                        .servers()
                        .get(0)
                        .tags()))
                .isEqualTo(Map.of("role", value));
    }

    @Test
    void aTabInsideAValueIsKept() {
        String tags = "{a:\t'\uD83D\uDC2C\t1',\tb:\t\"x\t2\", c:\tx\t3\t}";

        assertThat(texts(parse(YAML.replace("{role: reports}", tags))
                        .get(0)
                        .servers()
                        .get(0)
                        .tags()))
                .isEqualTo(Map.of("a", "\uD83D\uDC2C\t1", "b", "x\t2", "c", "x\t3"));
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("", 1),
                arguments("- alias: shop", 1),
                arguments("\nclusters:\n  alias: shop", 2),
                arguments("clusters:\n  - shop", 2),
                arguments(YAML.replace("alias: shop", "alias:"), 2),
                arguments(YAML.replace("alias: shop", "alias: [a, b]"), 2),
                arguments(YAML.replace("alias: shop", "alias: 'shop"), 2),
                arguments(YAML.replace("alias: shop", "alias: *shop"), 2),
                arguments(YAML.replace("alias: shop", "alias: !shop x"), 2),
                arguments(YAML.replace("alias: ", "alias:\u00A0"), 2),
                arguments(YAML.replace(": 30", ": !!int 30"), 4),
                arguments(YAML.replace(": ", ":\t").replace("    servers:", "   servers:"), 5),
                arguments("```yaml\n" + YAML + "```", 1),
                arguments(JSON.replace(": 30", ": NaN"), 4),
                arguments(YAML.replace("policy", "polcy"), 3),
                arguments(YAML.replace("stallSeconds: 30", ""), 3),
                arguments(YAML.replace("      stallSeconds", "\tstallSeconds"), 4),
                arguments(YAML.replace("stallSeconds: 30", "stallSeconds:"), 4),
                arguments(YAML.replace("30\n", "30\n      stallSeconds: 40\n"), 5),
                arguments(YAML.replace("    servers:", "    servers"), 5),
                arguments(YAML.replace("    servers:", "   servers:"), 5),
                arguments(YAML.replace("prefer", "pre\0fer"), 7),
                arguments(YAML.replace("{role: reports}", "[reports]"), 8),
                arguments(YAML + "---\n" + YAML, 9),
                arguments(JSON.replace("\"shop\",", "\"shop\""), 4),
                arguments(JSON.replace("30}", "30, \"stallSeconds\": 40}"), 4),
                arguments(JSON.replace("tags", "tag"), 5),
                arguments(JSON + "{}", 8),
                arguments("clusters: " + "[".repeat(100_000), 1),
                arguments("{\"clusters\": " + "[".repeat(100_000), 1));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("mistakes")
    void aMistakeIsReportedWithItsLine(String text, int line) {
        assertThat(linesOfMistakes(text)).containsExactly(line);
        assertThat(linesOfMistakes(text.replace("\n", "\r\n"))).containsExactly(line);
    }

    @Test
    void reportsUpToTwentyMistakes() {
        assertThat(linesOfMistakes("clusters:\n" + "  - shop\n".repeat(50)))
                .isEqualTo(IntStream.rangeClosed(2, 21).boxed().toList());
    }

    @Test
    void anchorsCannotExpandWithoutLimit() {
        String anchors = IntStream.range(1, 40)
                .mapToObj(level -> "x-%d: &a%d [*a%d, *a%d]\n".formatted(level, level, level - 1, level - 1))
                .collect(Collectors.joining());

        assertThat(linesOfMistakes("x-0: &a0 text\n" + anchors + YAML)).hasSize(1);
    }

    @Test
    void aDamagedFileIsEitherReadOrRejectedWithALine() {
        Random random = new Random(1);
        String characters = "{}[]:,-?&*!|>'\"\\#%@`\n\t <0xuU\0\u0085\ud83d";
        for (int round = 0; round < 5_000; round++) {
            StringBuilder text = new StringBuilder(random.nextBoolean() ? YAML : JSON);
            for (int edits = 1 + random.nextInt(4); edits > 0; edits--) {
                int start = random.nextInt(text.length());
                text.replace(
                        start,
                        start + random.nextInt(3),
                        String.valueOf(characters.charAt(random.nextInt(characters.length()))));
            }
            try {
                parse(random.nextInt(5) == 0 ? text.substring(0, random.nextInt(text.length())) : text.toString());
            } catch (Rejected rejection) {
                assertThat(rejection).as("%s", text).hasMessageFindingMatch("^f:[1-9]\\d?: ");
            }
        }
    }
}
