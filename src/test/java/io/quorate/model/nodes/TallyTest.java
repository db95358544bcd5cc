package io.quorate.model.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TallyTest {

    /**
     * The nodes vote on whether a MySQL server has failed. Each word is one node's vote: its probe failed, or it
     * reached the server. A lower-case word is the vote of a non-voting member, and does not count.
     */
    @ParameterizedTest
    @CsvSource({
        "FAILED, CONFIRMED",
        "FAILED FAILED REACHED, CONFIRMED",
        "FAILED FAILED PENDING, CONFIRMED",
        "FAILED REACHED REACHED, REFUTED",
        "FAILED REACHED UNKNOWN, OPEN",
        "FAILED UNKNOWN UNKNOWN, OPEN",
        "FAILED FAILED REACHED REACHED, REFUTED",
        "FAILED FAILED UNKNOWN UNKNOWN REACHED, OPEN",
        "FAILED UNKNOWN UNKNOWN failed failed, OPEN",
        "FAILED FAILED UNKNOWN reached reached, CONFIRMED"
    })
    void derivesTheVerdictFromVotingMembersOnly(String states, Tally.Verdict expected) {
        List<Vote> votes = Stream.of(states.split(" "))
                .map(word -> new Vote(
                        "n",
                        Optional.empty(),
                        Character.isUpperCase(word.charAt(0)),
                        Vote.State.valueOf(word.toUpperCase(Locale.ROOT)),
                        ""))
                .toList();
        assertThat(new Tally(new InstanceKey("db1", 3306), Instant.EPOCH, votes, /* isOverdue= */ false).verdict())
                .isEqualTo(expected);
    }
}
