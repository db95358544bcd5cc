package io.quorate.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
import io.quorate.soak.Soak.Programme;
import io.quorate.soak.Soak.Round;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A short fixed set of rounds that includes every circumstance; {@code bin/bench soak} runs more. */
class SoakIT {

    private static final Duration LIMIT = Duration.ofMinutes(6);

    static List<Programme> programmes() {
        return List.of(
                programme(
                        ServerDistribution.MYSQL_5_7,
                        "PRIMARY_KILLED+TLS+ERRANT_GTID+RESTORED_FROM_OLDER_COPY+RESTARTED_PRIMARY+PROXY",
                        "PRIMARY_STALLS_BRIEFLY+STALE_IO_ERRORS+DISTANT_PRIMARY+UNUSUAL_GLOBALS",
                        "PRIMARY_LOSES_ITS_TAIL_UNNOTICED+PURGED_LOGS"),
                programme(
                        ServerDistribution.MYSQL_8_4,
                        "PRIMARY_KILLED+LOSSLESS_SEMI_SYNC+TWO_ACKNOWLEDGEMENTS+PERSISTED_SETTINGS+EXHAUSTED_RETRIES",
                        "PRIMARY_CUT_OFF+NAMED_CHANNEL+MULTI_SOURCE+BACKUP_LOCK+DISTANT_REPLICA"),
                programme(
                        ServerDistribution.MARIADB_11_4,
                        "PRIMARY_KILLED+SEVERAL_DOMAINS+RESET_BINARY_LOGS+TAKEOVER_AND_BACK+REPLICA_LOST_ITS_TAIL",
                        "PRIMARY_AND_LEADER_KILLED+SEMI_SYNC_WITH_TIMEOUT+FILTER+READ_LOCK+RESTARTED_REPLICA+RECENT_STALL"));
    }

    private static Programme programme(ServerDistribution distribution, String... scripts) {
        return new Programme(distribution, Set.of(), 1, 1, scripts.length, LIMIT, List.of(scripts));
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
