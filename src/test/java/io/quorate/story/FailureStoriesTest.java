package io.quorate.story;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.analysis.DiagnosisCode;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;

/** {@code docs/internals/failure-scenarios.md} tells of tests that exist, and leaves none of theirs out. */
class FailureStoriesTest {

    private static final Path PAGE = Path.of("docs/internals/failure-scenarios.md");
    private static final Path TESTS = Path.of("src/test/java");
    private static final Pattern STORY = Pattern.compile("`([A-Za-z]+IT)#([A-Za-z]+)`");

    private static String page;

    /** The methods that the page names, by the simple names of their classes. */
    private static Map<String, TreeSet<String>> told;

    @BeforeAll
    static void read() throws IOException {
        page = Files.readString(PAGE);
        told = new TreeMap<>();
        for (MatchResult story : STORY.matcher(page).results().toList()) {
            told.computeIfAbsent(story.group(1), name -> new TreeSet<>()).add(story.group(2));
        }
    }

    @Test
    void tellsEachTestOfTheClassesItNamesAndNoOther() throws IOException, ClassNotFoundException {
        assertThat(told).hasSizeGreaterThan(10);
        for (Map.Entry<String, TreeSet<String>> entry : told.entrySet()) {
            assertThat(testsOf(entry.getKey()))
                    .as(entry.getKey())
                    .containsExactlyInAnyOrderElementsOf(entry.getValue());
        }
    }

    private static List<String> testsOf(String simpleName) throws IOException, ClassNotFoundException {
        Path file;
        try (Stream<Path> files = Files.walk(TESTS)) {
            file = files.filter(path -> path.endsWith(simpleName + ".java"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no test " + simpleName));
        }
        String name = TESTS.relativize(file).toString().replace(".java", "").replace('/', '.');
        return Arrays.stream(Class.forName(name).getDeclaredMethods())
                .filter(FailureStoriesTest::isTest)
                .map(Method::getName)
                .toList();
    }

    /** Also where the annotation that makes it a test stands on another one. */
    private static boolean isTest(Method method) {
        return Arrays.stream(method.getAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(FailureStoriesTest::isTestable);
    }

    private static boolean isTestable(Class<? extends Annotation> type) {
        return type == Testable.class
                || (!type.getName().startsWith("java.")
                        && Arrays.stream(type.getAnnotations())
                                .map(Annotation::annotationType)
                                .anyMatch(above -> above != type && isTestable(above)));
    }

    @Test
    void tellsOfEachFailureThatIsRecoveredFrom() {
        assertThat(Arrays.stream(DiagnosisCode.values())
                        .filter(code -> code.recovery().isPresent())
                        .map(DiagnosisCode::apiName))
                .allSatisfy(code -> assertThat(page).contains("`" + code + "`"));
    }
}
