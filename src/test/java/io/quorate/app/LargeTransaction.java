package io.quorate.app;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.StallableLink;
import java.time.Duration;
import java.util.List;

/**
 * A transaction that is only partly sent when the primary dies. The primary must be behind a StallableLink proxy, which
 * slows the transfer.
 */
final class LargeTransaction {

    private final SandboxServer primary;

    private LargeTransaction(SandboxServer primary) {
        this.primary = primary;
    }

    /** Stops the load and creates the table; these replicas are then at the end of the primary's binary log. */
    static LargeTransaction prepare(FailoverFixture fixture, List<SandboxServer> replicas) {
        fixture.load().stop();
        fixture.primary().execute("CREATE TABLE app.large (id INT PRIMARY KEY, content LONGTEXT)");
        LargeTransaction transaction = new LargeTransaction(fixture.primary());
        long endPosition = transaction.binaryLogPosition();
        FailoverFixture.awaitThat("the table is replicated")
                .until(() -> replicas.stream().allMatch(replica -> sourceLogPosition(replica, "Exec") == endPosition));
        return transaction;
    }

    /** Kills the primary when this replica has received some of the rows. Sending all rows would take a minute. */
    void killWhileSendingTo(SandboxServer replica) {
        StallableLink link = primary.link().orElseThrow();
        long startPosition = binaryLogPosition();
        link.slowBy(Duration.ofMillis(50));
        primary.execute("INSERT INTO app.large WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
                + " WHERE i < 1000) SELECT i, REPEAT('x', 20000) FROM n");
        FailoverFixture.awaitThat("the replica has received part of the transaction")
                .until(() -> sourceLogPosition(replica, "Read") > startPosition + 50_000);
        primary.kill();
        link.cut();
    }

    private long binaryLogPosition() {
        return Long.parseLong(
                primary.queryColumn("SHOW MASTER STATUS", "Position").orElseThrow());
    }

    private static long sourceLogPosition(SandboxServer replica, String columnPrefix) {
        return Long.parseLong(
                replica.replication().status(columnPrefix + "_Source_Log_Pos").orElseThrow());
    }
}
