package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TestSeedTest {

    private static final Pattern OWN_SEED = Pattern.compile(
            "new (Splittable)?Random\\((\\)|System\\.)|Math\\.random\\(|[sS]eed = .*(nanoTime|currentTimeMillis)");

    @Test
    void isFixedUnlessThePropertySaysOtherwise() {
        assertThat(TestSeed.parse("")).isEqualTo(1);
        assertThat(TestSeed.parse("-42")).isEqualTo(-42);
        assertThat(TestSeed.parse("random")).isNotEqualTo(TestSeed.parse("random"));
    }

    @Test
    void aFailureNamesTheSeedIfItsClassUsedIt() {
        long seed = TestSeed.get();
        Throwable seeded = TestSeed.ReplayHint.annotate(getClass(), new IllegalStateException());
        Throwable unseeded = TestSeed.ReplayHint.annotate(LayersTest.class, new IllegalStateException());
        assertThat(seeded).hasStackTraceContaining("-Dquorate.seed=" + seed);
        assertThat(unseeded).hasNoSuppressedExceptions();
    }

    @Test
    void noTestDrawsItsOwnSeed() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file : files.filter(path -> path.toString().matches(".*(Test|IT|Contract)\\.java"))
                    .toList()) {
                assertThat(OWN_SEED.matcher(Files.readString(file)).find())
                        .as("%s generates its own random seed; use TestSeed.get()", file)
                        .isFalse();
            }
        }
    }
}
