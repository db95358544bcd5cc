package io.quorate.soak;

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

/**
 * Checks that every test named in {@code docs/internals/failure-scenarios.md} exists, and that the page lists all tests
 * of each class that it mentions.
 */
class FailureScenariosPageTest {

    private static final Path PAGE = Path.of("docs/internals/failure-scenarios.md");
    private static final Path TESTS = Path.of("src/test/java");
    private static final Pattern TEST_REFERENCE = Pattern.compile("`([A-Za-z]+IT)#([A-Za-z]+)`");

    private static String page;

    /** The test methods that the page names, by simple class name. */
    private static Map<String, TreeSet<String>> documentedTests;

    @BeforeAll
    static void readPage() throws IOException {
        page = Files.readString(PAGE);
        documentedTests = new TreeMap<>();
        for (MatchResult reference : TEST_REFERENCE.matcher(page).results().toList()) {
            documentedTests
                    .computeIfAbsent(reference.group(1), name -> new TreeSet<>())
                    .add(reference.group(2));
        }
    }

    @Test
    void listsExactlyTheTestsOfEachClassThatItNames() throws IOException, ClassNotFoundException {
        assertThat(documentedTests).hasSizeGreaterThan(10);
        for (Map.Entry<String, TreeSet<String>> entry : documentedTests.entrySet()) {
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
                    .orElseThrow(() -> new AssertionError("there is no test class " + simpleName));
        }
        String name = TESTS.relativize(file).toString().replace(".java", "").replace('/', '.');
        return Arrays.stream(Class.forName(name).getDeclaredMethods())
                .filter(FailureScenariosPageTest::isTest)
                .map(Method::getName)
                .toList();
    }

    /** Also recognizes meta-annotations such as {@code EachVersion}. */
    private static boolean isTest(Method method) {
        return Arrays.stream(method.getAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(FailureScenariosPageTest::isTestable);
    }

    private static boolean isTestable(Class<? extends Annotation> type) {
        return type == Testable.class
                || (!type.getName().startsWith("java.")
                        && Arrays.stream(type.getAnnotations())
                                .map(Annotation::annotationType)
                                .anyMatch(metaAnnotation -> metaAnnotation != type && isTestable(metaAnnotation)));
    }

    @Test
    void mentionsEveryDiagnosisThatHasARecovery() {
        assertThat(Arrays.stream(DiagnosisCode.values())
                        .filter(code -> code.recovery().isPresent())
                        .map(DiagnosisCode::apiName))
                .allSatisfy(code -> assertThat(page).contains("`" + code + "`"));
    }
}
