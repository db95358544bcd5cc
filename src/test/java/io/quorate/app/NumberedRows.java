package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The numbers 1, 2, 3 … in a table, one transaction each. The table has no key, so a transaction that is applied twice
 * shows as a duplicate instead of stopping the applier.
 */
final class NumberedRows {

    static final String TABLE = "app.numbers";

    private int lastNumber;

    private NumberedRows() {}

    /** Stops the fixture's load, and returns when every server has the table and its first five rows. */
    static NumberedRows create(FailoverFixture fixture) {
        fixture.load().stop();
        fixture.primary().execute("CREATE TABLE " + TABLE + " (n INT NOT NULL)");
        NumberedRows rows = new NumberedRows();
        rows.write(fixture.primary(), 5);
        fixture.servers().awaitCaughtUp(Duration.ofSeconds(100));
        return rows;
    }

    /** Commits the next rows, in a session that first runs these statements. */
    void write(SandboxServer primary, int count, String... sessionStatements) {
        List<String> statements = new ArrayList<>(List.of(sessionStatements));
        for (int i = 0; i < count; i++) {
            statements.add(nextInsert());
        }
        primary.execute(statements.toArray(String[]::new));
    }

    /** Returns the INSERT for the next row. Later assertions expect that row on every server. */
    String nextInsert() {
        return "INSERT INTO " + TABLE + " VALUES (" + ++lastNumber + ")";
    }

    boolean areAllPresentOn(SandboxServer server) {
        return contents(server).equals(expectedContents());
    }

    /** Asserts that the server has every row exactly once, and no other row. */
    void assertAllPresentOn(SandboxServer server) {
        assertThat(contents(server))
                .as(() -> "rows of " + ServerInspector.of(server).describeReplication())
                .isEqualTo(expectedContents());
    }

    void awaitAllPresentOn(SandboxServer... servers) {
        for (SandboxServer server : servers) {
            FailoverFixture.awaitThat(server + " has all rows")
                    .atMost(Duration.ofSeconds(40))
                    .pollInterval(Duration.ofMillis(200))
                    .untilAsserted(() -> assertAllPresentOn(server));
        }
    }

    static String contents(SandboxServer server) {
        return server.queryOne("SELECT GROUP_CONCAT(n ORDER BY n) FROM " + TABLE)
                .orElse("");
    }

    private String expectedContents() {
        return IntStream.rangeClosed(1, lastNumber).mapToObj(Integer::toString).collect(Collectors.joining(","));
    }
}
