package io.quorate.consensus.journal.shared;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Covers the states that need NDB data nodes. */
class BackendEnginesTest {

    @Test
    void ndbTablesAreShared() {
        BackendEngines engines = new BackendEngines(true, List.of("journal_event", "journal_lease"), List.of());

        assertThat(engines.usesNdb()).isTrue();
        assertThat(engines.sharingProblem()).isEmpty();
        assertThat(engines.mixture()).isEmpty();
    }

    @Test
    void aConversionThatLeftOutATableIsRefused() {
        BackendEngines engines = new BackendEngines(true, List.of("journal_lease"), List.of("journal_event"));

        assertThat(engines.mixture().orElseThrow()).contains("journal_lease", "journal_event");
    }
}
