package io.quorate.jdbc;

import io.quorate.jdbc.Pin.Cause;
import io.quorate.jdbc.SqlEffect.Dependency;
import io.quorate.jdbc.SqlEffect.Kind;
import io.quorate.jdbc.SqlEffect.Trait;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the {@link SqlEffect} of SQL text. In doubt, a statement may commit, and leaves state that cannot move. */
final class SqlAnalysis {

    /** A later statement uses these up, or they alter what a commit does. */
    private static final Set<String> UNMOVABLE_VARIABLES = Set.of(
            "completion_type",
            "insert_id",
            "last_insert_id",
            "identity",
            "gtid_next",
            "gtid_seq_no",
            "rand_seed1",
            "rand_seed2");

    private static final Set<Kind> TRANSACTION_CONTROL =
            Set.of(Kind.BEGIN, Kind.COMMIT, Kind.ROLLBACK, Kind.AUTOCOMMIT_ON, Kind.AUTOCOMMIT_OFF);
    private static final Set<String> GLOBAL_SCOPES = Set.of("GLOBAL", "PERSIST", "PERSIST_ONLY");
    private static final Set<String> SESSION_SCOPES = Set.of("SESSION", "LOCAL");
    private static final Set<String> ACCOUNT_COMMANDS = Set.of("GRANT", "REVOKE", "DROP", "RENAME", "ALTER");

    private final boolean movesAfterCall;
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final Set<String> changes = new LinkedHashSet<>();
    private final Set<String> reads = new LinkedHashSet<>();
    private final Set<Pin> pins = new LinkedHashSet<>();
    private final Set<Pin> releases = new LinkedHashSet<>();
    private Dependency dependency = Dependency.NONE;
    private boolean generatesValue;

    private SqlAnalysis(boolean movesAfterCall) {
        this.movesAfterCall = movesAfterCall;
    }

    /** @param movesAfterCall whether stored procedures are known to leave no state */
    static SqlEffect of(String sql, boolean movesAfterCall, boolean hasBackslashEscapes) {
        SqlEffect all = null;
        boolean hasComment = sql.contains("/*");
        boolean hasHint = hasComment && sql.contains("/*+");
        boolean isConditional = hasComment && (sql.contains("/*!") || sql.contains("/*M!"));
        for (SqlTokens tokens : SqlTokens.split(sql, hasBackslashEscapes)) {
            SqlEffect effect = new SqlAnalysis(movesAfterCall).ofStatement(tokens, hasHint, isConditional);
            all = all == null ? effect : all.then(effect, Kind.OTHER);
        }
        return all == null ? SqlEffect.NEUTRAL : all;
    }

    private SqlEffect ofStatement(SqlTokens tokens, boolean hasHint, boolean isConditional) {
        int start = 0;
        while (start < tokens.size() - 1
                && !Character.isLetter(tokens.word(start).charAt(0))) {
            start++;
        }
        Kind kind = tokens.is(start + 1, ":") ? leave(Cause.UNKNOWN) : ofCommand(tokens.from(start));
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.isUserVariable(i)) {
                noteVariable(tokens, i);
            } else {
                noteWord(tokens, i);
            }
        }
        if (tokens.contains(SqlTokens.UNTERMINATED)) {
            kind = leave(Cause.UNKNOWN);
        } else if (generatesValue && (kind == Kind.READ || kind == Kind.NEUTRAL)) {
            kind = Kind.WRITE;
        } else if (kind == Kind.NEUTRAL && !changes.isEmpty()) {
            kind = Kind.READ;
        }
        if (isConditional) {
            // The server may skip any part of the statement.
            releases.clear();
            kind = TRANSACTION_CONTROL.contains(kind) ? Kind.OTHER : kind;
        }
        noteIf(hasHint, Trait.HAS_OWN_VARIABLES);
        reads.removeAll(changes);
        return new SqlEffect(kind, dependency, traits, changes, reads, pins, releases);
    }

    private void noteIf(boolean isSo, Trait trait) {
        if (isSo) {
            traits.add(trait);
        }
    }

    private void noteVariable(SqlTokens tokens, int index) {
        if (ACCOUNT_COMMANDS.contains(tokens.word(0)) || tokens.is(1, "USER") || tokens.is(index - 3, "DEFINER")) {
            return;
        }
        int first = index;
        while (tokens.is(first - 1, ",") && tokens.isUserVariable(first - 2)) {
            first -= 2;
        }
        boolean isAssigned = tokens.is(index + 1, ":")
                || tokens.is(first - 1, "INTO")
                || tokens.is(0, "CALL")
                || tokens.is(0, "LOAD");
        (isAssigned ? changes : reads).add(SessionValues.userVariable(tokens.name(index)));
    }

    private void noteWord(SqlTokens tokens, int i) {
        String word = tokens.word(i);
        boolean isSystemVariable = word.startsWith("@@")
                || (tokens.is(i - 1, ".") && tokens.word(i - 2).startsWith("@@"));
        boolean isCall = tokens.is(i + 1, "(");
        boolean asksForValue = isSystemVariable || (isCall && tokens.is(i + 2, ")"));
        switch (word.startsWith("@@") ? word.substring(2) : word) {
            case "GET_LOCK", "SERVICE_GET_READ_LOCKS", "SERVICE_GET_WRITE_LOCKS" -> {
                if (isCall) {
                    pins.add(new Pin(Cause.NAMED_LOCK, word.equals("GET_LOCK") ? lockName(tokens, i + 2) : ""));
                    // The attempt may time out.
                    traits.add(Trait.MAY_RELEASE_LOCKS);
                }
            }
            case "RELEASE_LOCK", "RELEASE_ALL_LOCKS" -> traits.add(Trait.MAY_RELEASE_LOCKS);
            case "LAST_INSERT_ID", "IDENTITY" -> {
                dependIf(asksForValue, Dependency.INSERT_ID);
                generatesValue |= isCall && !asksForValue;
            }
            case "LASTVAL", "CURRVAL" -> dependency = Dependency.SEQUENCE_VALUE;
            case "NEXTVAL", "SETVAL" -> generatesValue = true;
            case "VALUE" -> {
                generatesValue |= tokens.is(i - 1, "NEXT");
                dependIf(tokens.is(i - 1, "PREVIOUS"), Dependency.SEQUENCE_VALUE);
            }
            case "FOUND_ROWS", "ROW_COUNT", "WARNING_COUNT", "ERROR_COUNT" ->
                dependIf(asksForValue, Dependency.LAST_STATEMENT);
            case "WARNINGS", "ERRORS" -> dependIf(tokens.is(0, "SHOW"), Dependency.LAST_STATEMENT);
            case "DIAGNOSTICS" -> dependIf(tokens.is(0, "GET"), Dependency.LAST_STATEMENT);
            case "WRITE" -> noteIf(tokens.is(i - 1, "READ"), Trait.ALLOWS_WRITES);
            case "FROM" -> noteIf(!tokens.is(0, "SHOW") && !tokens.is(i + 1, "DUAL"), Trait.USES_TABLES);
            case "ONLY" -> noteIf(tokens.is(i - 1, "READ"), Trait.SETS_READ_ONLY);
            case "CHAIN" -> traits.add(Trait.MAY_CHAIN);
            case "SAVEPOINT" -> traits.add(Trait.USES_SAVEPOINT);
            case "RENAME" -> traits.add(Trait.MAY_RENAME_TABLES);
            default -> {}
        }
    }

    private void dependIf(boolean isSo, Dependency on) {
        dependency = isSo ? on : dependency;
    }

    private static String lockName(SqlTokens tokens, int index) {
        if (!tokens.is(index + 1, ",")) {
            return "";
        }
        if (tokens.is(index, "?")) {
            return "?"
                    + IntStream.rangeClosed(0, index)
                            .filter(i -> tokens.is(i, "?"))
                            .count();
        }
        // The meaning of other quotes and of backslashes depends on sql_mode.
        String text = tokens.text(index);
        return text.startsWith("'") && !text.contains("\\") ? text : "";
    }

    private Kind ofCommand(SqlTokens tokens) {
        String command = tokens.word(0);
        return switch (command) {
            case "SELECT" -> ofSelect(tokens);
            case "SHOW", "DESCRIBE", "DESC", "TABLE", "VALUES" -> Kind.READ;
            case "WITH" -> tokens.contains("UPDATE") || tokens.contains("DELETE") ? Kind.WRITE : Kind.READ;
            case "INSERT", "UPDATE", "DELETE", "REPLACE" -> {
                traits.add(Trait.USES_TABLES);
                yield Kind.WRITE;
            }
            case "EXPLAIN" -> Kind.WRITE;
            case "CREATE" -> ofCreate(tokens.from(tokens.is(1, "OR") ? 3 : 1));
            case "CALL" -> movesAfterCall ? Kind.OTHER : leave(Cause.PROCEDURE);
            case "ALTER",
                    "RENAME",
                    "TRUNCATE",
                    "LOAD",
                    "ANALYZE",
                    "OPTIMIZE",
                    "CHECK",
                    "CHECKSUM",
                    "REPAIR",
                    "GRANT",
                    "REVOKE",
                    "KILL" -> Kind.OTHER;
            case "LOCK" -> leave(tokens.is(1, "INSTANCE") ? Cause.INSTANCE_LOCK : Cause.TABLE_LOCK);
            case "UNLOCK" -> release((tokens.is(1, "INSTANCE") ? Cause.INSTANCE_LOCK : Cause.TABLE_LOCK).pin());
            case "FLUSH" -> tokens.contains("LOCK") || tokens.contains("EXPORT") ? leave(Cause.TABLE_LOCK) : Kind.OTHER;
            case "XA" ->
                switch (tokens.word(1)) {
                    case "COMMIT", "ROLLBACK" -> release(Cause.XA.pin());
                    case "RECOVER" -> Kind.READ;
                    default -> leave(Cause.XA);
                };
            case "PREPARE" -> {
                pins.add(prepared(tokens.name(1)));
                yield Kind.OTHER;
            }
            case "DEALLOCATE" -> release(prepared(tokens.name(2)));
            default -> ofCommandWithoutRows(tokens);
        };
    }

    private Kind ofCommandWithoutRows(SqlTokens tokens) {
        traits.add(Trait.AFFECTS_NO_ROWS);
        return switch (tokens.word(0)) {
            case "DO", "SAVEPOINT", "RELEASE" -> Kind.WRITE;
            case "USE" -> change(SessionValues.DATABASE);
            case "SET" -> ofSet(tokens);
            case "DROP" -> ofDrop(tokens.from(tokens.is(1, "TEMPORARY") ? 2 : 1));
            case "START" -> tokens.is(1, "TRANSACTION") ? Kind.BEGIN : Kind.OTHER;
            case "BEGIN" -> tokens.size() == 1 || tokens.is(1, "WORK") ? Kind.BEGIN : leave(Cause.UNKNOWN);
            case "COMMIT" -> Kind.COMMIT;
            case "ROLLBACK" -> tokens.contains("TO") ? Kind.WRITE : Kind.ROLLBACK;
            default -> leave(Cause.UNKNOWN);
        };
    }

    private Kind ofSelect(SqlTokens tokens) {
        if (tokens.contains("OUTFILE") || tokens.contains("DUMPFILE")) {
            return Kind.OTHER;
        }
        if (tokens.contains("FROM")) {
            return Kind.READ;
        }
        noteIf(
                Stream.of("INTO", "UNION", "EXCEPT", "INTERSECT", "WHERE", "HAVING", "LIMIT")
                        .noneMatch(tokens::contains),
                Trait.RETURNS_ONE_ROW);
        return tokens.contains("(") ? Kind.READ : Kind.NEUTRAL;
    }

    private Kind ofCreate(SqlTokens object) {
        if (object.is(0, "TEMPORARY")) {
            pins.add(temporaryTable(object.from(object.is(2, "IF") ? 5 : 2)));
        }
        return Kind.OTHER;
    }

    private Kind ofDrop(SqlTokens object) {
        switch (object.word(0)) {
            case "TABLE", "TABLES" ->
                object.from(object.is(1, "IF") ? 3 : 1).items().forEach(name -> releases.add(temporaryTable(name)));
            case "DATABASE", "SCHEMA" -> changes.add(SessionValues.DATABASE);
            case "PREPARE" -> releases.add(prepared(object.name(1)));
            default -> {}
        }
        return Kind.OTHER;
    }

    private static Pin temporaryTable(SqlTokens name) {
        String first = SessionValues.quote(name.name(0));
        return new Pin(
                Cause.TEMPORARY_TABLE, name.is(1, ".") ? first + "." + SessionValues.quote(name.name(2)) : "." + first);
    }

    private static Pin prepared(String name) {
        return new Pin(Cause.PREPARED, name.toLowerCase(Locale.ROOT));
    }

    private Kind ofSet(SqlTokens tokens) {
        if (tokens.is(2, "TRANSACTION")) {
            if (tokens.is(1, "GLOBAL")) {
                return Kind.OTHER;
            }
            tokens.from(3)
                    .items()
                    .forEach(item ->
                            changes.add(item.is(0, "ISOLATION") ? SessionValues.ISOLATION : SessionValues.READ_ONLY));
            return Kind.SETTING;
        }
        return switch (tokens.word(1)) {
            case "TRANSACTION" -> Kind.OPTIONS;
            case "ROLE" -> change(SessionValues.ROLE);
            case "PASSWORD", "DEFAULT" -> Kind.OTHER;
            case "STATEMENT" -> {
                traits.remove(Trait.AFFECTS_NO_ROWS);
                traits.add(Trait.HAS_OWN_VARIABLES);
                yield tokens.contains("FOR") ? ofCommand(tokens.from(tokens.indexOf("FOR") + 1)) : leave(Cause.UNKNOWN);
            }
            default -> ofAssignments(tokens);
        };
    }

    private Kind ofAssignments(SqlTokens tokens) {
        List<SqlTokens> items = tokens.from(1).items();
        boolean isPlain = items.size() == 1 && !tokens.contains("(");
        Kind kind = tokens.contains("(") ? Kind.READ : Kind.SETTING;
        for (SqlTokens item : items) {
            Kind itemKind = ofAssignment(item);
            if (itemKind == Kind.OPTIONS && !isPlain) {
                kind = leave(Cause.UNKNOWN);
            } else if (itemKind != Kind.SETTING) {
                kind = isPlain ? itemKind : Kind.OTHER;
            }
        }
        return kind;
    }

    private Kind ofAssignment(SqlTokens item) {
        if (item.isUserVariable(0)) {
            return change(SessionValues.userVariable(item.name(0)));
        }
        String first = item.word(0).replace("@@", "");
        if (Set.of("NAMES", "CHARACTER", "CHAR", "CHARSET").contains(first)) {
            changes.addAll(SessionValues.CHARACTER_SETS);
            return Kind.SETTING;
        }
        if (GLOBAL_SCOPES.contains(first)) {
            return Kind.OTHER;
        }
        boolean hasScope = SESSION_SCOPES.contains(first);
        SqlTokens target = hasScope ? item.from(item.is(1, ".") ? 2 : 1) : item;
        String name = target.name(0).toLowerCase(Locale.ROOT);
        int equals = target.is(1, ":") ? 2 : 1;
        if (!target.is(equals, "=") || !name.matches("\\w+") || UNMOVABLE_VARIABLES.contains(name)) {
            return leave(Cause.UNKNOWN);
        }
        String value = target.size() == equals + 2 ? target.word(equals + 1) : "";
        boolean isOn = Set.of("1", "ON", "TRUE").contains(value);
        if (name.equals("autocommit")) {
            boolean isOff = Set.of("0", "OFF", "FALSE").contains(value);
            return isOn ? Kind.AUTOCOMMIT_ON : isOff ? Kind.AUTOCOMMIT_OFF : Kind.OTHER;
        }
        String variable = "@@" + name.replaceFirst("^tx_", "transaction_");
        noteIf(variable.equals(SessionValues.READ_ONLY) && !isOn, Trait.ALLOWS_WRITES);
        boolean isOption = variable.equals(SessionValues.ISOLATION) || variable.equals(SessionValues.READ_ONLY);
        return isOption && !hasScope && item.word(0).startsWith("@@") ? Kind.OPTIONS : change(variable);
    }

    private Kind change(String value) {
        changes.remove(value);
        changes.add(value);
        return Kind.SETTING;
    }

    private Kind leave(Cause cause) {
        traits.remove(Trait.AFFECTS_NO_ROWS);
        pins.add(cause.pin());
        return Kind.OTHER;
    }

    private Kind release(Pin pin) {
        releases.add(pin);
        return Kind.OTHER;
    }
}
