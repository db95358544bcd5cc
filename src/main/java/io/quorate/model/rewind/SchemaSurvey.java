package io.quorate.model.rewind;

import java.util.List;

/**
 * What a server's tables mean for a failover and for the server's return. Covers only the tables that the account can see.
 *
 * @param tablesWithoutKey the tables with neither a primary key nor a unique key without NULLs
 * @param hasTooManyTables whether the tables were not read, because there are more than {@link #MAX_TABLES}
 * @param lacksClonePrivileges whether the account lacks a privilege of a clone
 */
public record SchemaSurvey(
        List<String> tablesWithoutKey,
        List<Obstacle> obstacles,
        boolean hasTooManyTables,
        boolean lacksClonePrivileges) {

    /** MariaDB opens each table to describe it, and its table cache has this size by default. */
    public static final int MAX_TABLES = 2_000;

    /** @param subject a table with its schema, or a variable */
    public record Obstacle(String subject, Reason reason) {}

    /** Why a change could not be rewound. */
    public enum Reason {
        CASCADE("a foreign key passes its changes on"),
        ENGINE("not InnoDB"),
        /** A clone copies no row of such a table. */
        ENGINE_WITH_DATA("not InnoDB"),
        TABLE_TYPE("a sequence, or system-versioned"),
        COLUMN("a compressed, hidden or outdated column"),
        LARGE_WITHOUT_KEY("large, and without a key"),
        PARTIAL_JSON("partial JSON updates without a key"),
        TRIGGERS_ON_ROWS("an undo would fire triggers");

        private final String description;

        Reason(String description) {
            this.description = description;
        }

        public String describe() {
            return description;
        }
    }
}
