package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The leader's process is killed as each changing statement of a failover or takeover reaches its server. */
@Tag("long")
class LeaderDeathAtEachStatementIT {

    /** The statements are shared among this many invocations, so that each stays short. */
    private static final int PARTS = Integer.getInteger("quorate.statementParts", 5);

    static Stream<Arguments> parts() {
        return Stream.of(ServerDistribution.MARIADB_11_4, ServerDistribution.MYSQL_8_4)
                .flatMap(version -> Stream.of(true, false)
                        .flatMap(isFailover -> IntStream.rangeClosed(1, PARTS)
                                .mapToObj(first -> Arguments.of(version, isFailover, first))));
    }

    @ParameterizedTest
    @MethodSource("parts")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theNextLeaderMakesTheClusterWhole(ServerDistribution version, boolean isFailover, int firstStatement)
            throws IOException {
        try (StatementRounds rounds = new StatementRounds(version, NodeOptions.fromClasspath())) {
            rounds.start();
            int statement = firstStatement;
            while (rounds.run(isFailover, StatementRounds.Fault.LEADER_DEATH, statement)
                    .isPresent()) {
                statement += PARTS;
            }
            assertThat(statement).isGreaterThan(8);
        }
    }
}
