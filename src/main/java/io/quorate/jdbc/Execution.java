package io.quorate.jdbc;

import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A call of the application that runs on a link. */
@FunctionalInterface
interface Execution<T> {

    @Nullable
    T run(Link link) throws SQLException;

    /** Everything that precedes sending the statement. It may be repeated. */
    default void bind(Link link) throws SQLException {}

    /** False if the statement can run in part, or has consumed a stream. */
    default boolean isRepeatable() {
        return true;
    }

    /** The database to which the statement's unqualified names refer, if it is known. */
    default Optional<String> database() {
        return Optional.empty();
    }

    /** Empty unless the parameter is a string. */
    default Optional<String> textParameter(int index) {
        return Optional.empty();
    }

    /** Whether Connector/J selects the statement's catalog, and afterwards the connection's. */
    default boolean switchesCatalog() {
        return false;
    }

    /** Whether the statement's options or its database make the server report a change of the session. */
    default boolean hasOwnVariables() {
        return false;
    }
}
