package io.quorate;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Divides the integration tests that are tagged {@code long} into one slice per hexadecimal digit, for
 * {@code .ci/slice}. A test's slice depends only on its name, so adding a test moves no other test.
 */
public final class LongTestSlices {
    /** Tags a long test that needs a tool or an input that CI lacks. Such a test is in no slice. */
    public static final String NEEDS_SETUP = "needs-setup";

    private static final int COUNT = 16;

    private LongTestSlices() {}

    /** Prints each long test after the digit of its slice. */
    public static void main(String[] args) {
        for (String test : longTests()) {
            System.out.println(Integer.toHexString(sliceOf(test)) + " " + test);
        }
    }

    static int sliceOf(String test) {
        // The low bits of a string's hash code depend on few bits of each character, so they are mixed first.
        return ((test.hashCode() * 0x9E3779B9) >>> 16) % COUNT;
    }

    /** The names are in the syntax of {@code -Dit.test}. */
    static List<String> longTests() {
        return ReflectionSupport.streamAllClassesInPackage(
                        "io.quorate",
                        type -> !Modifier.isAbstract(type.getModifiers()),
                        name -> name.matches(".*IT(\\$.*)?"))
                .flatMap(LongTestSlices::longTestsOf)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Two kinds of classes are not divided. The methods of an ordered class depend on each other, and Failsafe cannot
     * select the nested classes that a nested class inherits.
     */
    private static Stream<String> longTestsOf(Class<?> type) {
        boolean staysTogether = type.isMemberClass() || AnnotationSupport.isAnnotated(type, TestMethodOrder.class);
        return AnnotationSupport.findAnnotatedMethods(type, Testable.class, HierarchyTraversalMode.TOP_DOWN).stream()
                .filter(method -> hasTag(type, method, "long") && !hasTag(type, method, NEEDS_SETUP))
                .map(method -> staysTogether ? type.getNestHost().getName() : type.getName() + "#" + method.getName());
    }

    private static boolean hasTag(Class<?> type, Method method, String name) {
        return Stream.concat(
                        Stream.of(method),
                        Stream.<Class<?>>iterate(type, outer -> outer != null, Class::getEnclosingClass))
                .flatMap(element -> AnnotationSupport.findRepeatableAnnotations(element, Tag.class).stream())
                .anyMatch(tag -> tag.value().equals(name));
    }

    /**
     * Starts no test once the JVM has run for {@code quorate.sliceSeconds}, if that property is set. JUnit loads it as a
     * service.
     */
    public static final class TimeLimit implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return context.getConfigurationParameter("quorate.sliceSeconds", Long::parseLong)
                    .filter(seconds -> ManagementFactory.getRuntimeMXBean().getUptime()
                            >= Duration.ofSeconds(seconds).toMillis())
                    .map(seconds -> ConditionEvaluationResult.disabled("the time of the slice is used up"))
                    .orElse(ConditionEvaluationResult.enabled("there is time"));
        }
    }
}
