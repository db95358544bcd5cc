package io.quorate.control.act.operations.plan.pseudogtid;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.regex.UserPattern;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class PseudoGtidPatternTest {

    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void generatedEntriesSortByTime() {
        PseudoGtidPattern pattern = PseudoGtidPattern.ofSubstring("drop view if exists `_pseudo_gtid_`", "asc:");
        String earlierEntry = PseudoGtidPattern.statement(NOW, 7, 0xffL);
        String laterEntry = PseudoGtidPattern.statement(NOW.plusSeconds(1), 7, 0);
        assertThat(earlierEntry)
                .isEqualTo("drop view if exists `_pseudo_gtid_`.`_asc:695661c0:00000007:00000000000000ff`");
        assertThat(pattern.isEntry()).accepts(earlierEntry, laterEntry).rejects("drop view if exists `v`");
        assertThat(pattern.sortKey(earlierEntry).orElseThrow())
                .isLessThan(pattern.sortKey(laterEntry).orElseThrow());
    }

    @Test
    void aRegexMatchesAnywhereInTheStatement() {
        PseudoGtidPattern pattern =
                PseudoGtidPattern.ofRegex(UserPattern.compile("pseudo_gtid_hint__asc:[0-9a-f]+"), "");
        assertThat(pattern.isEntry()).accepts("use `meta`; drop view if exists `meta`.`_pseudo_gtid_hint__asc:5f`");
        assertThat(pattern.sortKey("anything asc:1")).isEmpty();
        assertThat(pattern.isConfigured()).isTrue();
    }

    @Test
    void anEmptyPatternMatchesNothing() {
        assertThat(PseudoGtidPattern.ofSubstring("", "asc:").isConfigured()).isFalse();
        assertThat(PseudoGtidPattern.ofRegex(UserPattern.compile(""), "").isEntry())
                .rejects("anything");
    }
}
