package io.quorate.consensus.journal;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An empty test database, with direct SQL access for corrupting its contents.
 *
 * @param settings configuration lines for the {@code store} section
 * @param connector opens a plain connection to the database
 */
record TestStore(String settings, Connector connector) {

    interface Connector {
        Connection open() throws SQLException;
    }

    private static final AtomicInteger SYSTEM_COUNTER = new AtomicInteger();

    /** An actor system whose default journal and snapshot store live in this database. */
    ActorSystem start() {
        return start("");
    }

    ActorSystem start(String extraConfig) {
        return ActorSystem.create("journal-test-" + SYSTEM_COUNTER.incrementAndGet(), config(extraConfig));
    }

    Config config(String extraConfig) {
        return ConfigFactory.load(
                ConfigFactory.parseString("""
                akka.loglevel = OFF
                akka.stdout-loglevel = OFF
                akka.persistence.journal.plugin = "quorate.journal"
                akka.persistence.snapshot-store.plugin = "quorate.snapshot-store"
                akka.coordinated-shutdown.exit-jvm = off
                akka.jvm-exit-on-fatal-error = off
                """ + "quorate.journal.store {\n" + settings + "\n}\n" + extraConfig));
    }

    /** Returns the number of rows changed. */
    int executeUpdate(String statement) {
        try (Connection connection = connector.open();
                var jdbcStatement = connection.createStatement()) {
            return jdbcStatement.executeUpdate(statement);
        } catch (SQLException e) {
            throw new IllegalStateException(statement, e);
        }
    }

    String query(String select) {
        try (Connection connection = connector.open();
                var jdbcStatement = connection.createStatement();
                var rows = jdbcStatement.executeQuery(select)) {
            return rows.next() ? String.valueOf(rows.getString(1)) : "";
        } catch (SQLException e) {
            throw new IllegalStateException(select, e);
        }
    }

    /** An SQL condition that selects the persistence ID's rows in {@code journal_event} or {@code journal_snapshot}. */
    static String streamCondition(String persistenceId) {
        return "stream_id = (SELECT id FROM journal_stream WHERE persistence_id = '" + persistenceId + "')";
    }
}
