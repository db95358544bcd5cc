package io.quorate;

import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * The seed of every test that generates its input. The seed is fixed by default. Set {@code quorate.seed} to a
 * number to replay a run, or to {@code random} for a new seed. The {@code full} profile uses {@code random}.
 */
public final class TestSeed {

    private static final String PROPERTY = "quorate.seed";
    private static final long DEFAULT_SEED = 1;
    private static final long SEED = parse(System.getProperty(PROPERTY, ""));
    private static final Set<Class<?>> CLASSES_USING_SEED = ConcurrentHashMap.newKeySet();

    private TestSeed() {}

    /** The same value for all tests in this JVM, so that one test can be replayed without the others. */
    public static long get() {
        CLASSES_USING_SEED.add(StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .getCallerClass()
                .getNestHost());
        return SEED;
    }

    static long parse(String value) {
        return switch (value) {
            case "" -> DEFAULT_SEED;
            case "random" -> new Random().nextLong();
            default -> Long.parseLong(value);
        };
    }

    /** Adds the replay option to each failure in a class that used the seed. JUnit loads it as a service. */
    public static final class ReplayHint implements TestExecutionExceptionHandler {

        @Override
        public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
            throw addReplayHint(context.getRequiredTestClass(), failure);
        }

        static Throwable addReplayHint(Class<?> testClass, Throwable failure) {
            if (CLASSES_USING_SEED.stream()
                    .anyMatch(seededClass -> seededClass.isAssignableFrom(testClass.getNestHost()))) {
                Throwable hint = new AssertionError("Replay with -D" + PROPERTY + "=" + SEED);
                hint.setStackTrace(new StackTraceElement[0]);
                failure.addSuppressed(hint);
            }
            return failure;
        }
    }
}
