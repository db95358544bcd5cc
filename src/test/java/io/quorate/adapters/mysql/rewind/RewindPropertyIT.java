package io.quorate.adapters.mysql.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Irreversible.Code;
import io.quorate.model.rewind.Reversibility;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Rewinds random transactions on random schemas. For a long run, set {@code rewind.cases}, {@code rewind.firstSeed} and
 * {@code rewind.versions}.
 */
class RewindPropertyIT {

    private static final int CASES = Integer.getInteger("rewind.cases", 40);
    private static final int FIRST_SEED = Integer.getInteger("rewind.firstSeed", 1);

    static Stream<ServerDistribution> versions() {
        return Stream.of(System.getProperty("rewind.versions", "MYSQL_8_4,MARIADB_10_11")
                        .split(","))
                .map(ServerDistribution::valueOf);
    }

    @ParameterizedTest
    @MethodSource("versions")
    void everyTableGetsItsEarlierRowsUnlessAForeignKeyMayHaveCascaded(ServerDistribution distribution)
            throws Exception {
        Map<String, Integer> outcomes = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        try (RewoundServer server = new RewoundServer(distribution)) {
            for (int seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed++) {
                try {
                    outcomes.merge(runCase(server, new Random(new Random(seed).nextLong())), 1, Integer::sum);
                } catch (Exception | AssertionError e) {
                    failures.add("seed " + seed + ": " + e.getMessage());
                    server.execute("ROLLBACK");
                }
            }
        }
        System.out.println("Rewinds on " + distribution + ": " + outcomes);
        assertThat(String.join("\n", failures)).isEmpty();
        assertThat(outcomes.get("rewound")).isGreaterThan(CASES * 2 / 3);
    }

    private static String runCase(RewoundServer server, Random random) throws Exception {
        RandomSchema schema = new RandomSchema(random, server.server);
        server.reset();
        server.execute(schema.definitions().toArray(String[]::new));
        commit(server, schema.initialRows());
        Map<String, List<String>> before = server.checksums();
        GtidSet common = server.executed();
        BinlogCoordinates commonEnd = server.gateway.readBinlogEnd().orElseThrow();
        List<BinlogCoordinates> hints = new ArrayList<>(List.of(commonEnd));
        for (int left = random.nextInt(4); left >= 0 || server.executed().equals(common); left--) {
            server.execute(schema.logFormat());
            commit(server, schema.transaction());
            hints.add(server.gateway.readBinlogEnd().orElseThrow());
            if (left < -3) {
                server.execute("INSERT INTO audit () VALUES ()");
            } else if (random.nextInt(8) == 0) {
                server.execute("FLUSH LOCAL BINARY LOGS");
            }
        }
        Map<String, List<String>> after = server.checksums();
        GtidSet all = server.executed();

        Reversibility expected = server.assess(common);
        hints.add(BinlogCoordinates.binary(commonEnd.file(), commonEnd.position() + 1));
        for (BinlogCoordinates hint : hints) {
            assertThat(server.assess(common, Optional.of(hint)))
                    .as("with the hint %s", hint)
                    .isEqualTo(expected);
        }

        Optional<Irreversible> obstacle = server.rewindTo(common);

        if (obstacle.isPresent()) {
            assertThat(obstacle.get().code() == Code.CASCADE && schema.hasCascades() && !server.logsCascades())
                    .as("%s in %s", obstacle.get(), schema.definitions())
                    .isTrue();
        }
        assertThat(server.checksums()).as("%s", schema.definitions()).isEqualTo(obstacle.isPresent() ? after : before);
        assertThat(server.executed()).isEqualTo(obstacle.isPresent() ? all : common);
        return obstacle.map(found -> found.code().name()).orElse("rewound");
    }

    private static void commit(RewoundServer server, List<String> statements) throws SQLException {
        server.execute("BEGIN");
        for (String statement : statements) {
            try {
                server.execute(statement);
            } catch (SQLException e) {
                // Class 23 is a violated constraint.
                if (!e.getSQLState().startsWith("23")) {
                    throw new SQLException(e.getMessage() + " in " + statement, e);
                }
            }
        }
        server.execute("COMMIT");
    }
}
