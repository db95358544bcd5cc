package io.quorate.base.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.regex.UserPattern.Result;
import io.quorate.model.ClusterFilter;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UserPatternTest {

    private static final String HOST = "mysql-shop-0017.ams.internal.corp:3306";

    @Test
    void re2CompatiblePatternsNeverTimeOut() {
        UserPattern pattern = UserPattern.compile(".*".repeat(30) + "x");
        assertThat(pattern.search(HOST)).isEqualTo(Result.NOT_FOUND);
        assertThat(pattern.search(HOST + "x")).isEqualTo(Result.FOUND);
        assertThat(ClusterFilter.of(List.of(pattern.pattern(), "alias~=" + pattern))
                        .matches(HOST, HOST))
                .isFalse();
    }

    static List<String> expressionsThatTimeOut() {
        return List.of(
                "(?!q)" + ".*".repeat(30) + "x",
                "(|)".repeat(60) + "(?!)",
                "(?!q).*$" + "$?".repeat(60) + "x",
                "(?x) # [ \n" + "(|)".repeat(60) + "(?!)",
                "(?:(?:(?:^{1000}){1000}){1000}){1000}x",
                "^{2000000000}x");
    }

    @ParameterizedTest
    @MethodSource("expressionsThatTimeOut")
    void aTimedOutSearchCountsAsAPossibleButNotADefiniteMatch(String expression) {
        UserPattern pattern = UserPattern.compile(expression);
        assertThat(pattern.isFoundIn(HOST)).isFalse();
        assertThat(pattern.mayBeFoundIn(HOST)).isTrue();
    }

    @Test
    void nestedRepetitionsAndDeepRecursionExhaustNeitherHeapNorStack() {
        assertThat(UserPattern.compile("((a{1000}){1000}){1000}").search(HOST)).isEqualTo(Result.NOT_FOUND);
        assertThat(UserPattern.compile("((a{1000})\\Q\\E{1000})\\Q\\E{1000}").search(HOST))
                .isEqualTo(Result.NOT_FOUND);
        assertThat(UserPattern.compile("(?!q)(a|bc)*x").isFoundIn("a".repeat(200_000)))
                .isFalse();
        assertThatThrownBy(() -> UserPattern.compile("(".repeat(30_000))).isInstanceOf(PatternSyntaxException.class);
    }

    @Test
    void caseFoldingTerminatesForEveryCharacter() {
        String nonAsciiCharacters =
                IntStream.range(0x80, 0xD000).mapToObj(Character::toString).collect(Collectors.joining());
        assertThat(UserPattern.compile("(?i)d|b1").isFoundIn(nonAsciiCharacters))
                .isFalse();
        for (String expression : List.of("(?i)[\\x{80}-\\x{2000}]", "(?i)\\W", "(?i)\\p{Ll}", "(?i)[^a]")) {
            assertThat(UserPattern.compile(expression).isFoundIn(nonAsciiCharacters))
                    .as(expression)
                    .isTrue();
        }
    }

    @Test
    void goSyntaxWorksInClusterFilters() {
        assertThat(ClusterFilter.of(List.of("shop-(?P<serial_no>[[:digit:]]+)")).matches(HOST, ""))
                .isTrue();
    }

    @Test
    void firstGroupIsCapturedForRe2AndJavaOnlyPatterns() {
        assertThat(UserPattern.compile("[.]([a-z]+)[.]").firstGroupIn(HOST)).contains("ams");
        assertThat(UserPattern.compile("(?<=[.])([a-z]+)").firstGroupIn(HOST)).contains("ams");
        assertThat(UserPattern.compile("ams").firstGroupIn(HOST)).isEmpty();
    }

    @Test
    void anAlternationOfAThousandHostnamesDoesNotTimeOut() {
        UserPattern pattern = UserPattern.compile(IntStream.range(0, 1_000)
                .mapToObj(n -> Pattern.quote(HOST + n))
                .collect(Collectors.joining("|", "^(?:", ")$")));
        assertThat(pattern.search(HOST + 999)).isEqualTo(Result.FOUND);
        assertThat(pattern.search(HOST)).isEqualTo(Result.NOT_FOUND);
    }

    @Test
    void matchesLikeJavaUtilRegexOnRandomExpressions() {
        Random random = new Random(15);
        for (int round = 0; round < 3_000; round++) {
            String expression = pick(random, "", "", "(?i)", "(?x) ") + randomExpression(random, 2);
            Pattern expected = Pattern.compile(expression);
            UserPattern actual = UserPattern.compile(expression);
            for (String text : List.of("", "a", "ab", "Ab1", "bb.a|", "c&)", "aab1:1")) {
                assertThat(actual.isFoundIn(text))
                        .as("%s in %s", expression, text)
                        .isEqualTo(expected.matcher(text).find());
            }
        }
    }

    private static String randomExpression(Random random, int depth) {
        StringBuilder expression = new StringBuilder(pick(random, "", "", "", "^", "(?<!a|b1?)"));
        for (int n = random.nextInt(3); n >= 0; n--) {
            if (depth > 0 && random.nextInt(3) == 0) {
                expression
                        .append(pick(random, "(", "(?:", "(?!", "(?>"))
                        .append(randomExpression(random, depth - 1))
                        .append(pick(random, ")", ")?", ")+"));
            } else {
                expression
                        .append(pick(
                                random,
                                "a",
                                "b",
                                ".",
                                "\\d",
                                "[]|)]",
                                "[a-c&&[^b]]",
                                "[a[1]]",
                                "\\Q|\\E",
                                "\\p{Alpha}",
                                "\\x{61}",
                                "\\0141"))
                        .append(pick(random, "", "", "*", "+?", "{1,2}", "++"));
            }
            expression.append(pick(random, "", "", "", "|b", "$"));
        }
        return expression.toString();
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
