package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.rewind.SchemaSurvey;
import java.util.List;
import java.util.Optional;

/** Reads the definitions of tables. Calls block and share the connection, lock and timeout of their {@link ServerGateway}. */
public interface Schemas {

    /** For a gateway whose server has no tables. */
    Schemas NONE = new Schemas() {
        @Override
        public Optional<SchemaSurvey> survey() {
            return Optional.empty();
        }

        @Override
        public List<String> busyTablesWithoutKey() {
            return List.of();
        }
    };

    /** Reads every table, so call it rarely. It limits the session's statements; close the gateway afterwards. */
    Optional<SchemaSurvey> survey() throws ServerException;

    /** The tables without a key that an applier or another session is using now. Close the gateway afterwards. */
    List<String> busyTablesWithoutKey() throws ServerException;
}
