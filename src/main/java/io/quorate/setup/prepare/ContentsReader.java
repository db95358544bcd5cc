package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.Secret;
import io.quorate.model.ServerSettings;
import io.quorate.model.ServerVersion;
import io.quorate.model.TableName;
import io.quorate.setup.prepare.Server.AccountName;
import io.quorate.setup.prepare.Server.Definition;
import io.quorate.setup.prepare.Server.Definition.Kind;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads whether a server is empty, and what an empty server must have in common with its future source. */
record ContentsReader(Goal goal, Session session, ServerVersion version, ServerSettings settings) {

    private static final String SYSTEM_SCHEMAS = "('mysql', 'sys', 'information_schema', 'performance_schema')";
    private static final int MAX_EVENTS = 100_000;

    /** Events that manage accounts or load time zones, as an installation does, and the events that frame them. */
    private static final Pattern INSTALLATION_EVENT = Pattern.compile(
            "(?is)(use `[^`]*`; )?\\s*((CREATE|ALTER|DROP|RENAME)( OR REPLACE)? (USER|ROLE)|GRANT|REVOKE|FLUSH|BEGIN|COMMIT"
                    + "|SET (PASSWORD|DEFAULT ROLE)|(TRUNCATE|ALTER) TABLE `?time_zone|(INSERT INTO|DELETE FROM) `?(time_zone|mysql\\b)).*"
                    + "|table_id: \\d+ \\(mysql\\..*");

    /** The tables of {@code mysql} that hold accounts, the server's own state, or what comes with a version. */
    private static final Pattern UNCOMPARED_TABLES =
            Pattern.compile("user|db|.*_priv|global_grants|.*role.*|password_history"
                    + "|.*_log|.*_stats|(slave|gtid|ndb|replication|backup)_.*|transaction_registry|plugin|component"
                    + "|help_.*|.*_cost|proc|event");

    /** Packages and container images create these accounts, often with a password for each host. */
    private static final Pattern LOCAL_ACCOUNTS = Pattern.compile(
            "(root|(mysql|mariadb)(\\.\\w+)?|debian-sys-maint|healthcheck(er)?)@(localhost|127\\.0\\.0\\.1|::1)");

    private String value(String variable) {
        return settings.value(variable).orElse("");
    }

    private List<String> column(String query) throws SQLException {
        return session.query(query).stream()
                .flatMap(row -> row.first().stream())
                .toList();
    }

    Server.Contents read() throws SQLException {
        boolean hasProbeTable = goal.probeTable().isPresent()
                && !column("SELECT 1 FROM information_schema.tables WHERE " + isProbeTable())
                        .isEmpty();
        Optional<String> userData = userData(hasProbeTable);
        String gtids = String.join(
                        "", column(version.isMariaDb() ? "SELECT @@gtid_current_pos" : "SELECT @@global.gtid_executed"))
                + value("gtid_binlog_pos");
        boolean isExamined = goal.replicates() && userData.isEmpty();
        return new Server.Contents(
                userData,
                isExamined ? definitions() : Map.of(),
                hasProbeTable,
                !gtids.isEmpty(),
                isExamined && !gtids.isEmpty() ? loggedChange() : Optional.empty());
    }

    private String isProbeTable() {
        TableName name = goal.probeTable().orElseThrow().name();
        return "(table_schema = " + SqlText.quote(name.schema()) + " AND table_name = " + SqlText.quote(name.name())
                + ")";
    }

    private Optional<String> userData(boolean hasProbeTable) throws SQLException {
        boolean hasEmptyProbeTable = hasProbeTable
                && column("SELECT 1 FROM " + goal.probeTable().orElseThrow() + " LIMIT 1")
                        .isEmpty();
        for (String kind : List.of("table", "routine", "event")) {
            String exception = kind.equals("table") && hasEmptyProbeTable ? " AND NOT " + isProbeTable() : "";
            Optional<String> found = Row.firstOf(session.query(
                    "SELECT CONCAT('the %1$s ', %1$s_schema, '.', %1$s_name) FROM information_schema.%1$ss WHERE %1$s_schema NOT IN %2$s%3$s LIMIT 1"
                            .formatted(kind, SYSTEM_SCHEMAS, exception)));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** Names the place of the change and not its text, which could contain a password. */
    private Optional<String> loggedChange() throws SQLException {
        if (!value("log_bin").equals("ON") || !value("gtid_purged").isEmpty()) {
            return Optional.of("transactions that are not in its binary log");
        }
        for (String file : column("SHOW BINARY LOGS")) {
            List<Row> events = session.query("SHOW BINLOG EVENTS IN " + SqlText.quote(file) + " LIMIT " + MAX_EVENTS);
            for (Row event : events) {
                if (Set.of("Query", "Table_map").contains(event.textOrEmpty("event_type"))
                        && (events.size() == MAX_EVENTS
                                || !INSTALLATION_EVENT
                                        .matcher(event.textOrEmpty("info"))
                                        .matches())) {
                    return Optional.of("the transaction at " + file + ":" + event.textOrEmpty("pos"));
                }
            }
        }
        return Optional.empty();
    }

    private Map<String, Definition> definitions() throws SQLException {
        Map<String, Definition> definitions = accounts();
        for (Row schema : session.query(
                "SELECT schema_name, default_collation_name FROM information_schema.schemata WHERE schema_name NOT IN "
                        + SYSTEM_SCHEMAS)) {
            String name = schema.texts(2).get(0);
            boolean isPlanned = goal.probeTable()
                    .filter(table -> table.name().schema().equals(name))
                    .isPresent();
            definitions.put(
                    "the schema " + name,
                    definition(
                            isPlanned ? Kind.PLANNED : Kind.COMMON,
                            schema.texts(2).get(1)));
        }
        for (String table : column(
                "SELECT table_name FROM information_schema.tables WHERE table_schema = 'mysql' AND table_type = 'BASE TABLE'")) {
            if (!UNCOMPARED_TABLES.matcher(table).matches()) {
                String checksum = session.query("CHECKSUM TABLE mysql." + SqlText.identifier(table)).stream()
                        .flatMap(row -> row.text("checksum").stream())
                        .findFirst()
                        .orElseThrow(
                                () -> SqlErrors.notSent("mysql." + table + " cannot be read; run CHECK TABLE on it"));
                definitions.put("the rows of mysql." + table, definition(Kind.COMMON, checksum));
            }
        }
        return definitions;
    }

    private Map<String, Definition> accounts() throws SQLException {
        Map<String, Definition> definitions = new HashMap<>();
        List<String> administrator = column("SELECT CURRENT_USER()");
        for (Row row : session.query("SELECT user, host FROM mysql.user")) {
            AccountName name = new AccountName(row.textOrEmpty("user"), row.textOrEmpty("host"));
            // MariaDB's installation creates accounts under the name of its host.
            if (Set.of("", "root").contains(name.user())
                    && !name.host().equals("localhost")
                    && name.host().equalsIgnoreCase(value("hostname"))) {
                continue;
            }
            boolean isRole = version.isMariaDb() && name.host().isEmpty();
            String grants = column("SHOW GRANTS FOR " + (isRole ? SqlText.identifier(name.user()) : name)).stream()
                    // MariaDB repeats the password here.
                    .map(grant -> grant.replaceFirst(" IDENTIFIED (BY|VIA) .*?(?= REQUIRE | WITH |$)", ""))
                    .sorted()
                    .collect(Collectors.joining("\n"));
            String account = name.user() + "@" + name.host();
            boolean isLocal = LOCAL_ACCOUNTS.matcher(account).matches();
            // Logins prove the passwords of the goal's accounts and of the administrator, which salted hashes cannot.
            if (goal.accounts().stream().anyMatch(own -> own.user().equals(name.user()))) {
                definitions.put("the grants of " + name, definition(Kind.PLANNED, grants));
            } else if (administrator.contains(account)) {
                definitions.put("the grants of " + name, definition(Kind.VERSIONED, grants));
            } else {
                definitions.put("the grants of " + name, definition(isLocal ? Kind.VERSIONED : Kind.COMMON, grants));
                if (!isRole) {
                    definitions.put(
                            "the password hash or options of " + name,
                            definition(
                                    isLocal ? Kind.LOCAL : Kind.COMMON,
                                    String.join("\n", column("SHOW CREATE USER " + name))));
                }
            }
        }
        return definitions;
    }

    private static Definition definition(Kind kind, String value) {
        return new Definition(kind, Secret.of(value));
    }
}
