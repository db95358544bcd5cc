package io.quorate.model.gtid;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Compares GTID set operations on random sets with the functions of real servers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GtidSetServerIT {

    private static final int ROUNDS = 10;
    private static final int CASES_PER_ROUND = 200;
    private static final String ANY_UUID = "230ea8ea-81e3-11e4-972a-e25ec4bd140a";

    private final long seed = TestSeed.get();

    @SuppressWarnings("NullAway.Init") // set before the first test
    private Sandbox sandbox;

    private record Pair(String left, String right) {}

    @BeforeAll
    void openSandbox() {
        sandbox = Sandbox.open(message -> {});
    }

    @AfterAll
    void closeSandbox() {
        sandbox.close();
    }

    @Test
    void agreesWithMySql80() throws SQLException {
        try (SandboxServer server = start(ServerDistribution.MYSQL_8_0);
                Connection connection = server.connect()) {
            assertAgreesOnRandomSets(connection, /* tagged= */ false);
            assertAgreesOnTheLargestNumbers(connection);
            assertAgreesOnInvalidSets(connection);
        }
    }

    @Test
    void agreesWithMySql9OnTaggedSets() throws SQLException {
        try (SandboxServer server = start(ServerDistribution.MYSQL_9);
                Connection connection = server.connect()) {
            assertAgreesOnRandomSets(connection, /* tagged= */ true);
            assertAgreesOnTheLargestNumbers(connection);
            assertAgreesOnInvalidSets(connection);
            assertPrintsTaggedSetsLikeTheServer(connection);
        }
    }

    @Test
    void agreesWithMariaDbOnWhichPositionHasBeenReached() throws SQLException {
        ServerDistribution version =
                sandbox.unavailabilityReason(ServerDistribution.MARIADB_11_4).isEmpty()
                        ? ServerDistribution.MARIADB_11_4
                        : ServerDistribution.MARIADB_10_11;
        try (SandboxServer server = start(version);
                Connection connection = server.connect()) {
            Random random = new Random(seed);
            for (int i = 0; i < CASES_PER_ROUND; i++) {
                assertAgreesOnPositions(connection, randomPosition(random), randomPosition(random));
            }
        }
    }

    private SandboxServer start(ServerDistribution distribution) {
        sandbox.unavailabilityReason(distribution).ifPresent(Assumptions::abort);
        return sandbox.start(distribution);
    }

    private void assertAgreesOnRandomSets(Connection connection, boolean tagged) throws SQLException {
        RandomGtids random = new RandomGtids(new Random(seed), tagged);
        for (int round = 0; round < ROUNDS; round++) {
            List<Pair> pairs = IntStream.range(0, CASES_PER_ROUND)
                    .mapToObj(i -> new Pair(random.text(), random.text()))
                    .toList();
            assertAgreesWithServer(connection, pairs);
        }
    }

    private void assertAgreesOnTheLargestNumbers(Connection connection) throws SQLException {
        String fullRange = ANY_UUID + ":1-9223372036854775806";
        assertAgreesWithServer(
                connection,
                List.of(
                        new Pair(fullRange, ANY_UUID + ":5:9223372036854775806"),
                        new Pair(ANY_UUID + ":9223372036854775806", fullRange),
                        new Pair(fullRange.toUpperCase(Locale.ROOT), " , " + fullRange + " ,")));
    }

    /**
     * For each pair, the server normalizes the left set and computes containment, difference, intersection and union.
     */
    private void assertAgreesWithServer(Connection connection, List<Pair> pairs) throws SQLException {
        String rows = String.join(" UNION ALL ", Collections.nCopies(pairs.size(), "SELECT ? AS n, ? AS a, ? AS b"));
        String sql = "SELECT a, b, GTID_SUBTRACT(a, ''), GTID_SUBSET(b, a), GTID_SUBTRACT(a, b),"
                + " GTID_SUBTRACT(a, GTID_SUBTRACT(a, b)), GTID_SUBTRACT(CONCAT(a, ',', b), '') FROM ("
                + rows + ") AS pairs ORDER BY n";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            int parameter = 1;
            for (Pair pair : pairs) {
                statement.setInt(parameter, parameter);
                statement.setString(parameter + 1, pair.left());
                statement.setString(parameter + 2, pair.right());
                parameter += 3;
            }
            int rowCount = 0;
            try (ResultSet resultSet = statement.executeQuery()) {
                while (resultSet.next()) {
                    assertAgreesWithServer(resultSet);
                    rowCount++;
                }
            }
            assertThat(rowCount).isEqualTo(pairs.size());
        }
    }

    private void assertAgreesWithServer(ResultSet row) throws SQLException {
        String label = "seed %d: [%s] and [%s]".formatted(seed, row.getString(1), row.getString(2));
        OracleGtidSet left = OracleGtidSet.parse(row.getString(1));
        OracleGtidSet right = OracleGtidSet.parse(row.getString(2));

        assertThat(left).as(label).hasToString(row.getString(3));
        assertThat(left.contains(right)).as(label).isEqualTo(row.getBoolean(4));
        assertThat(left.subtract(right)).as(label).hasToString(row.getString(5));
        assertThat(left.intersect(right)).as(label).hasToString(row.getString(6));
        assertThat(left.union(right)).as(label).hasToString(row.getString(7));
    }

    /** The list omits "1-", which MySQL 8.0 accepts as empty and Quorate refuses. No server prints such a set. */
    private void assertAgreesOnInvalidSets(Connection connection) throws SQLException {
        for (String text : List.of(
                "x",
                ANY_UUID + ":0",
                ANY_UUID + ":-1",
                ANY_UUID + ":1,x",
                ANY_UUID + ":1 2",
                ANY_UUID + ":9223372036854775807",
                ANY_UUID.replace('-', '_') + ":1",
                ANY_UUID + ":t-g:1")) {
            assertThat(OracleGtidSet.tryParse(text)).as(text).isEmpty();
            assertThat(isAccepted(connection, text)).as(text).isFalse();
        }
    }

    private static boolean isAccepted(Connection connection, String text) {
        try (PreparedStatement statement = connection.prepareStatement("SELECT GTID_SUBTRACT(?, '')")) {
            statement.setString(1, text);
            statement.executeQuery().close();
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private static void assertPrintsTaggedSetsLikeTheServer(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE tagged");
            for (String tag : List.of("zz", "Batch_1", "batch_1", "_a")) {
                statement.execute("SET GTID_NEXT = 'AUTOMATIC:" + tag + "'");
                statement.execute("CREATE TABLE tagged.t" + System.nanoTime() + " (id INT)");
            }
            statement.execute("SET GTID_NEXT = 'AUTOMATIC'");
        }
        String executedGtids = queryOne(connection, "SELECT @@global.gtid_executed");
        OracleGtidSet set = OracleGtidSet.parse(executedGtids);

        assertThat(set).hasToString(executedGtids);
        assertThat(set.sources()).extracting(GtidSource::tag).contains("", "_a", "batch_1", "zz");
        assertThat(set.sourceUuids()).hasSize(1);
    }

    /** A position with at most one GTID per domain. Avoids domain 0, which the server uses for local writes. */
    private static MariaDbGtidSet randomPosition(Random random) {
        List<MariaDbGtid> gtids = new ArrayList<>();
        for (int domain = 5; domain <= 7; domain++) {
            if (random.nextInt(3) > 0) {
                gtids.add(new MariaDbGtid(domain, 100 + random.nextInt(2), 1 + random.nextInt(4)));
            }
        }
        return MariaDbGtidSet.of(gtids);
    }

    private void assertAgreesOnPositions(
            Connection connection, MariaDbGtidSet replicaPosition, MariaDbGtidSet targetPosition) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET GLOBAL gtid_slave_pos = '" + replicaPosition + "'");
        }
        String label = "seed %d: [%s] and [%s]".formatted(seed, replicaPosition, targetPosition);
        MariaDbGtidSet reportedPosition = MariaDbGtidSet.parse(queryOne(connection, "SELECT @@global.gtid_slave_pos"));
        boolean isTargetReached = targetPosition.isEmpty()
                || queryOne(connection, "SELECT MASTER_GTID_WAIT('" + targetPosition + "', 0)")
                        .equals("0");

        assertThat(reportedPosition).as(label).isEqualTo(replicaPosition);
        // MASTER_GTID_WAIT compares only sequence numbers. Quorate also distinguishes equal numbers from different
        // servers.
        assertThat(replicaPosition.contains(targetPosition))
                .as(label)
                .isEqualTo(isTargetReached && !hasSameSequenceFromAnotherServer(replicaPosition, targetPosition));
    }

    private static boolean hasSameSequenceFromAnotherServer(
            MariaDbGtidSet replicaPosition, MariaDbGtidSet targetPosition) {
        return targetPosition.lastGtids().stream()
                .anyMatch(gtid -> replicaPosition
                        .last(gtid.domain())
                        .filter(last -> last.sequence() == gtid.sequence() && last.server() != gtid.server())
                        .isPresent());
    }

    private static String queryOne(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            assertThat(row.next()).isTrue();
            return row.getString(1);
        }
    }
}
