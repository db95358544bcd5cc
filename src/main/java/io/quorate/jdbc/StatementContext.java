package io.quorate.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The part of a session that a statement remembers from the time when it was made or prepared.
 *
 * @param catalog the database as the wrapped driver knows it, or empty. Connector/J does not notice {@code USE}.
 * @param database the database as the server knows it, or empty
 * @param sqlMode null until the application sets it
 */
record StatementContext(
        String catalog, String database, @Nullable String sqlMode) {

    StatementContext in(String newCatalog, String newDatabase) {
        return new StatementContext(newCatalog, newDatabase, sqlMode);
    }

    boolean hasSameDatabases(StatementContext other) {
        return catalog.equals(other.catalog) && database.equals(other.database);
    }

    void selectDatabase(Link link) throws SQLException {
        if (database.isEmpty()) {
            if (!link.ask("DATABASE() IS NULL")) {
                throw SqlErrors.cannotMove("the lack of a current database");
            }
            return;
        }
        try {
            if (!catalog.isEmpty()) {
                link.connection().setCatalog(catalog);
                link.connection().setSchema(catalog);
            }
        } catch (SQLException e) {
            // A database that the session has left may be gone.
            if (catalog.equals(database) || link.isLostBy(e)) {
                throw e;
            }
        }
        link.execute("USE " + SessionValues.quote(database));
    }
}
