package io.quorate.story;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
import io.quorate.story.Soak.Programme;
import io.quorate.story.Soak.Round;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A short fixed set of rounds that includes every circumstance; {@code bin/bench soak} plays more. */
class SoakIT {

    private static final Duration LIMIT = Duration.ofMinutes(6);

    static List<Programme> programmes() {
        return List.of(
                new Programme(ServerDistribution.MYSQL_8_0, Set.of(), 10_700, 1, 3, LIMIT),
                new Programme(ServerDistribution.MYSQL_8_4, Set.of(), 3447, 1, 2, LIMIT),
                new Programme(ServerDistribution.MARIADB_11_4, Set.of(), 7733, 1, 3, LIMIT));
    }

    @ParameterizedTest
    @MethodSource("programmes")
    void everyRoundPassesItsChecks(Programme programme) {
        List<Round> rounds = new ArrayList<>();
        Soak.play(
                TestServers.sandbox(programme.distribution()),
                programme,
                round -> {
                    System.out.println("[soak] " + round);
                    rounds.add(round);
                },
                System.out::println);
        assertThat(rounds).hasSize(programme.count());
    }
}
