package io.quorate.app.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.soak.Soak.RoundResult;
import io.quorate.app.soak.Soak.SoakPlan;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a few fixed soak rounds that together cover every {@link Circumstance}; {@code bin/bench soak} runs more. Each
 * string below describes one round: a {@link Fault}, followed by the conditions under which it occurs, joined by
 * {@code +}.
 */
class SoakIT {

    private static final Duration TIME_LIMIT = Duration.ofMinutes(6);

    static List<SoakPlan> soakPlans() {
        return List.of(
                soakPlan(
                        ServerDistribution.MYSQL_5_7,
                        "PRIMARY_KILLED+TLS+ERRANT_GTID+RESTORED_FROM_OLDER_COPY+RESTARTED_PRIMARY+PROXY",
                        "PRIMARY_STALLS_BRIEFLY+STALE_IO_ERRORS+HIGH_LATENCY_PRIMARY+UNUSUAL_GLOBALS",
                        "PRIMARY_POWER_LOSS_WITH_RECOVERIES_DISABLED+PURGED_LOGS"),
                soakPlan(
                        ServerDistribution.MYSQL_8_4,
                        "PRIMARY_KILLED+LOSSLESS_SEMI_SYNC+TWO_ACKNOWLEDGEMENTS+PERSISTED_SETTINGS+EXHAUSTED_RETRIES",
                        "PRIMARY_PARTITIONED+NAMED_CHANNEL+MULTI_SOURCE+BACKUP_LOCK+HIGH_LATENCY_REPLICA"),
                soakPlan(
                        ServerDistribution.MARIADB_11_4,
                        "PRIMARY_KILLED+SEVERAL_DOMAINS+RESET_BINARY_LOGS+TAKEOVER_AND_FAILBACK+REPLICA_POWER_LOSS",
                        "PRIMARY_AND_LEADER_KILLED+SEMI_SYNC_WITH_TIMEOUT+FILTER+READ_LOCK+RESTARTED_REPLICA+RECENT_STALL"));
    }

    private static SoakPlan soakPlan(ServerDistribution distribution, String... scripts) {
        return new SoakPlan(distribution, Set.of(), 1, 1, scripts.length, TIME_LIMIT, List.of(scripts));
    }

    @ParameterizedTest
    @MethodSource("soakPlans")
    void everyRoundPassesItsChecks(SoakPlan soakPlan) {
        List<RoundResult> rounds = new ArrayList<>();
        Soak.run(
                TestServers.sandbox(soakPlan.distribution()),
                soakPlan,
                round -> {
                    System.out.println("[soak] " + round);
                    rounds.add(round);
                },
                System.out::println);
        assertThat(rounds).hasSize(soakPlan.roundCount());
    }
}
