package io.quorate.model;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The table of everything that Quorate's account may need on a monitored server. {@code quorate prepare} grants from
 * it, checks and error messages take their names from it, and the manual's table is generated from it.
 */
public enum ServerGrant {
    PROCESS(Feature.CORE, "PROCESS", "PROCESS", "Find replicas and blocked sessions"),
    REPLICATE(Feature.CORE, "REPLICATION SLAVE", "REPLICATION SLAVE", "List replicas and read binary logs"),
    SOURCE_STATUS(Feature.CORE, "REPLICATION CLIENT", "BINLOG MONITOR", "Read the binary log position"),
    REPLICA_STATUS(Feature.CORE, "REPLICATION CLIENT", "REPLICA MONITOR", "Read the replica status"),
    RELOAD(Feature.CORE, "RELOAD", "RELOAD", "Reset replication and flush logs"),
    REPLICATION(Feature.CORE, "REPLICATION_SLAVE_ADMIN", "REPLICATION SLAVE ADMIN", "Stop, start and repoint replicas"),
    READ_ONLY(Feature.CORE, "SYSTEM_VARIABLES_ADMIN", "READ_ONLY ADMIN", "Set `read_only`"),
    SEMI_SYNC_SOURCE(Feature.CORE, "SYSTEM_VARIABLES_ADMIN", "REPLICATION MASTER ADMIN", "Set semi-sync on a primary"),
    SEMI_SYNC_REPLICA(Feature.CORE, "SYSTEM_VARIABLES_ADMIN", "REPLICATION SLAVE ADMIN", "Set semi-sync on a replica"),
    PURGE(Feature.CORE, "BINLOG_ADMIN", "BINLOG ADMIN", "Purge binary logs"),
    KILL(Feature.CORE, "CONNECTION_ADMIN", "CONNECTION ADMIN", "Disconnect the clients of a former primary"),
    KILL_APPLIER(Feature.CORE, "SYSTEM_USER", "", "Stop a replication thread that hangs"),
    GTID_TAG(Feature.CORE, "TRANSACTION_GTID_TAG", "", "Inject empty transactions with tagged GTIDs"),
    PERFORMANCE_SCHEMA(Feature.CORE, "SELECT", "SELECT", "Read locks, threads and persisted settings"),
    STORED_ACCOUNT(Feature.CORE, "SELECT", "", "Read a replica's replication account"),
    EVENTS(Feature.EVENTS, "EVENT", "EVENT", "Move scheduled events to a new primary"),
    DEFINER(Feature.EVENTS, "SET_ANY_DEFINER", "SET USER", "Keep the definer of a moved event"),
    DRILL(
            Feature.DRILLS,
            "CREATE, SELECT, INSERT, DELETE",
            "CREATE, SELECT, INSERT, DELETE",
            "Write the canary's rows"),
    SHUTDOWN(Feature.RESTARTS, "SHUTDOWN", "", "Restart a server in a rolling restart"),
    PASSWORD_HASHES(Feature.PASSWORDS, "SELECT", "", "Notice a changed password without a login"),
    MARIADB_PASSWORD_HASHES(Feature.PASSWORDS, "", "SELECT", "Notice a changed password without a login"),
    SEMI_SYNC_PLUGINS(Feature.DURABILITY, "INSERT", "", "Install the semi-sync plugins"),
    WRITE_PROBE(
            Feature.WRITE_PROBE,
            "CREATE, SELECT, INSERT, DELETE",
            "CREATE, SELECT, INSERT, DELETE",
            "Write the probe's row"),
    SYNCING(Feature.RELAX_SYNCING, "SYSTEM_VARIABLES_ADMIN", "SUPER", "Set `innodb_flush_log_at_trx_commit`"),
    PSEUDO_GTID(Feature.PSEUDO_GTID, "DROP", "DROP", "Inject Pseudo-GTID entries"),
    LIST_TABLES(Feature.CLONE, "REFERENCES", "REFERENCES", "List the tables that a copy would erase"),
    CLONE_DONOR(Feature.CLONE, "BACKUP_ADMIN", "", "Clone from a server"),
    CLONE_RECIPIENT(Feature.CLONE, "CLONE_ADMIN", "", "Clone to a server"),
    CLONE_PLUGIN(Feature.CLONE, "INSERT", "", "Install the clone plugin"),
    READ_ROWS(Feature.REWIND, "SELECT", "SELECT", "Compare the rows that a rewind undoes"),
    LIST_FOREIGN_KEYS(Feature.REWIND, "", "REFERENCES", "Find the foreign keys that cascade"),
    APPLY_ROWS(Feature.REWIND, "BINLOG_ADMIN", "BINLOG REPLAY", "Undo rows with `BINLOG` statements"),
    ADMIN_INTERFACE(
            Feature.ADMIN_INTERFACE,
            "SERVICE_CONNECTION_ADMIN",
            "",
            "Log in at `admin_address` when `max_connections` is reached");

    /** A part of Quorate that needs grants of its own. */
    public enum Feature {
        CORE,
        EVENTS,
        DRILLS,
        RESTARTS,
        PASSWORDS,
        DURABILITY,
        WRITE_PROBE,
        RELAX_SYNCING,
        PSEUDO_GTID,
        CLONE,
        REWIND,
        ADMIN_INTERFACE;

        /** The name on the command line and in the manual. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** A schema and a table, each of which may be {@code *}. */
    public record Scope(String schema, String table) {
        public static final Scope GLOBAL = new Scope("*", "*");

        public static Scope ofSchema(String schema) {
            return new Scope(schema, "*");
        }

        boolean contains(Scope other) {
            return equals(GLOBAL) || equals(other) || equals(ofSchema(other.schema));
        }

        /** As written in a {@code GRANT} statement. */
        @Override
        public String toString() {
            return quoted(schema) + "." + quoted(table);
        }

        private static String quoted(String name) {
            return name.equals("*") ? name : "`" + name.replace("`", "``") + "`";
        }
    }

    /** One privilege, under the name that a particular server uses. */
    public record Privilege(String name, Scope scope) {

        /** One clause of the form {@code A, B ON scope} for each scope, without duplicates. */
        public static List<String> clauses(Collection<Privilege> privileges) {
            Map<Scope, List<String>> byScope = privileges.stream()
                    .distinct()
                    .collect(Collectors.groupingBy(
                            Privilege::scope,
                            LinkedHashMap::new,
                            Collectors.mapping(Privilege::name, Collectors.toList())));
            return byScope.entrySet().stream()
                    .map(entry -> String.join(", ", entry.getValue()) + " ON " + entry.getKey())
                    .toList();
        }
    }

    /** The schema of {@code DrillTable} and {@code WriteProbeTable} at their defaults. */
    private static final String DEFAULT_SCHEMA = "quorate";

    static final String OLD_DEFINER_PRIVILEGE = "SET_USER_ID";

    private final Feature feature;
    private final String mySqlNames;
    private final String mariaDbNames;
    private final String purpose;

    /** The names are those of the newest versions, and empty where the flavor needs no privilege. */
    ServerGrant(Feature feature, String mySqlNames, String mariaDbNames, String purpose) {
        this.feature = feature;
        this.mySqlNames = mySqlNames;
        this.mariaDbNames = mariaDbNames;
        this.purpose = purpose;
    }

    public static List<ServerGrant> of(Set<Feature> features) {
        return Arrays.stream(values())
                .filter(grant -> features.contains(grant.feature))
                .toList();
    }

    public Feature feature() {
        return feature;
    }

    /** Markdown. */
    public String purpose() {
        return purpose;
    }

    /** For {@link #DRILL} and {@link #WRITE_PROBE}, the scope with the default configuration. */
    public Scope scope() {
        return switch (this) {
            case PERFORMANCE_SCHEMA -> Scope.ofSchema("performance_schema");
            case STORED_ACCOUNT -> new Scope("mysql", "slave_master_info");
            case PASSWORD_HASHES -> new Scope("mysql", "user");
            case MARIADB_PASSWORD_HASHES -> new Scope("mysql", "global_priv");
            case SEMI_SYNC_PLUGINS, CLONE_PLUGIN -> new Scope("mysql", "plugin");
            case PSEUDO_GTID -> Scope.ofSchema("_pseudo_gtid_");
            case DRILL, WRITE_PROBE -> Scope.ofSchema(DEFAULT_SCHEMA);
            default -> Scope.GLOBAL;
        };
    }

    /** Empty if that version needs no privilege for the purpose, or lacks the feature. */
    public List<Privilege> privileges(ServerVersion version, Scope scope) {
        return nameOn(version).stream()
                .flatMap(names -> Arrays.stream(names.split(", ")))
                .map(name -> new Privilege(name, scope))
                .toList();
    }

    /** The privileges, separated by commas, as that version names them. */
    public Optional<String> nameOn(ServerVersion version) {
        String names = version.isMariaDb() ? mariaDbNames : mySqlNames;
        if (names.isEmpty() || !(version.isMariaDb() ? existsInMariaDb(version) : existsInMySql(version))) {
            return Optional.empty();
        }
        boolean hasSplitSuper = version.isMariaDb() ? version.isAtLeast(10, 5, 0) : version.isAtLeast(8, 0, 0);
        if (!hasSplitSuper && isIncludedInSuper(version)) {
            return Optional.of("SUPER");
        }
        return Optional.of(
                this == DEFINER && !version.isMariaDb() && !version.isAtLeast(8, 2, 0) ? OLD_DEFINER_PRIVILEGE : names);
    }

    private boolean existsInMariaDb(ServerVersion version) {
        return this != MARIADB_PASSWORD_HASHES || version.isAtLeast(10, 4, 0);
    }

    private boolean existsInMySql(ServerVersion version) {
        return switch (this) {
            case SHUTDOWN, READ_ROWS, APPLY_ROWS -> version.isAtLeast(8, 0, 0);
            case ADMIN_INTERFACE -> version.isAtLeast(8, 0, 14);
            case KILL_APPLIER -> version.isAtLeast(8, 0, 16);
            case CLONE_DONOR, CLONE_RECIPIENT, CLONE_PLUGIN -> version.hasClonePlugin();
            case GTID_TAG -> version.isAtLeast(8, 3, 0);
            default -> true;
        };
    }

    /** MariaDB took READ_ONLY ADMIN out of SUPER in 10.11, and the other split privileges in 11.0. */
    boolean isIncludedInSuper(ServerVersion version) {
        return switch (this) {
            case READ_ONLY -> !version.isMariaDb() || !version.isAtLeast(10, 11, 0);
            case SYNCING -> true;
            case REPLICATION, SEMI_SYNC_SOURCE, SEMI_SYNC_REPLICA, PURGE, KILL, DEFINER, APPLY_ROWS ->
                !version.isMariaDb() || !version.isAtLeast(11, 0, 1);
            default -> false;
        };
    }

    /** The privileges as a current MySQL server names them. */
    public String mySqlNames() {
        return mySqlNames;
    }

    boolean isNamed(String privilege) {
        return privilege.equals(mySqlNames) || privilege.equals(mariaDbNames);
    }

    /** The start of a statement for a current MySQL server, such as {@code GRANT SHUTDOWN ON *.*}, for messages. */
    public String advice() {
        return "GRANT " + mySqlNames + " ON " + scope().schema() + "." + scope().table();
    }

    /** Like {@link #advice()}, for a configured schema. */
    public String advice(Scope scope) {
        return "GRANT " + mySqlNames + " ON " + scope;
    }
}
