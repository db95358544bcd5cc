package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class RotationTest {
    private static final String WITH_NESTED_CLASSES = "io.quorate.consensus.journal.MysqlJournalIT";

    @Test
    void aRotatingClassRunsWholeInExactlyOneShare() {
        long all = countTests(WITH_NESTED_CLASSES, "");

        assertThat(countsByDigit(WITH_NESTED_CLASSES))
                .filteredOn(count -> count > 0)
                .hasSize(16 / Rotation.SHARES)
                .containsOnly(all);
    }

    @Test
    void anotherClassRunsForEveryCommit() {
        assertThat(countsByDigit(RotationTest.class.getName())).containsOnly(2L);
    }

    private static List<Long> countsByDigit(String className) {
        return Stream.of("0123456789abcdef".split(""))
                .map(digit -> countTests(className, digit + "e1f"))
                .toList();
    }

    private static long countTests(String className, String commit) {
        return LauncherFactory.create(LauncherConfig.builder()
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .build())
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(className))
                        .filters(new Rotation(commit))
                        .build())
                .countTestIdentifiers(TestIdentifier::isTest);
    }
}
