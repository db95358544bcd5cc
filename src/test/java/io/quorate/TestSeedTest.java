package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TestSeedTest {

    private static final Pattern UNREPRODUCIBLE_RANDOMNESS = Pattern.compile(
            "new (Splittable)?Random\\((\\)|System\\.)|Math\\.random\\(|[sS]eed = .*(nanoTime|currentTimeMillis)");

    @Test
    void theSeedIsFixedUnlessThePropertyOverridesIt() {
        assertThat(TestSeed.parse("")).isEqualTo(1);
        assertThat(TestSeed.parse("-42")).isEqualTo(-42);
        assertThat(TestSeed.parse("random")).isNotEqualTo(TestSeed.parse("random"));
    }

    @Test
    void aFailureReportsTheSeedOnlyIfItsTestClassUsedTheSeed() {
        long seed = TestSeed.get();
        Throwable failureWithSeed = TestSeed.ReplayHint.addReplayHint(getClass(), new IllegalStateException());
        Throwable failureWithoutSeed = TestSeed.ReplayHint.addReplayHint(LayersTest.class, new IllegalStateException());
        assertThat(failureWithSeed).hasStackTraceContaining("-Dquorate.seed=" + seed);
        assertThat(failureWithoutSeed).hasNoSuppressedExceptions();
    }

    @Test
    void noTestGeneratesItsOwnRandomSeed() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file : files.filter(path -> path.toString().matches(".*(Test|IT|Contract)\\.java"))
                    .toList()) {
                assertThat(UNREPRODUCIBLE_RANDOMNESS
                                .matcher(Files.readString(file))
                                .find())
                        .as("%s generates its own random seed; use TestSeed.get()", file)
                        .isFalse();
            }
        }
    }
}
