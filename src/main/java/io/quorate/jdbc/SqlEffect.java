package io.quorate.jdbc;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a statement does to the transaction and the session, judged by its text. In doubt, a statement may commit, and
 * leaves state that cannot move.
 *
 * @param state describes the state that the statement may leave on the server; null if there is none
 */
record SqlEffect(Kind kind, @Nullable String state, Dependency dependency) {

    enum Kind {
        /** Touches no table, and changes nothing. */
        NEUTRAL,
        /** Sets constants in the session, so it can be sent to another server too. */
        SETTING,
        AUTOCOMMIT_ON,
        AUTOCOMMIT_OFF,
        READ,
        /** One statement that cannot commit a transaction that is open. */
        WRITE,
        BEGIN,
        COMMIT,
        ROLLBACK,
        /** May commit, and may fail after it has run in part. */
        OTHER
    }

    /** The earlier statement whose result this one asks the server for. */
    enum Dependency {
        NONE,
        INSERT_ID,
        SEQUENCE_VALUE,
        LAST_STATEMENT
    }

    static final SqlEffect NEUTRAL = of(Kind.NEUTRAL);

    /** These apply to the next statement or transaction only, or are not part of the session. */
    private static final Set<String> UNREPEATABLE_SETTINGS = Set.of(
            "GLOBAL",
            "PERSIST",
            "PERSIST_ONLY",
            "PASSWORD",
            "STATEMENT",
            "AUTOCOMMIT",
            "COMPLETION_TYPE",
            "INSERT_ID",
            "LAST_INSERT_ID",
            "IDENTITY",
            "GTID_NEXT",
            "GTID_SEQ_NO",
            "RAND_SEED1",
            "RAND_SEED2",
            "TO",
            "FOR",
            "(",
            "?");

    static SqlEffect of(Kind kind) {
        return new SqlEffect(kind, null, Dependency.NONE);
    }

    /** @param movesAfterCall whether stored procedures are known to leave no state */
    static SqlEffect of(String sql, boolean movesAfterCall) {
        return SqlTokens.of(sql).stream()
                .map(tokens -> ofStatement(tokens, movesAfterCall))
                .reduce((first, second) -> first.then(second).withKind(Kind.OTHER))
                .orElse(NEUTRAL);
    }

    /** The effect of a batch. A change of the session in it cannot be followed, because the batch may run in part. */
    SqlEffect then(SqlEffect next) {
        String batchState = state != null ? state : next.state;
        if (batchState == null && !(isData() && next.isData())) {
            batchState = "the effect of SET, USE or BEGIN in a list of statements";
        }
        boolean keepsDependency =
                dependency != Dependency.NONE || kind == Kind.WRITE || next.dependency == Dependency.LAST_STATEMENT;
        return new SqlEffect(
                kind == Kind.WRITE && next.kind == Kind.WRITE ? Kind.WRITE : Kind.OTHER,
                batchState,
                keepsDependency ? dependency : next.dependency);
    }

    private boolean isData() {
        return kind == Kind.NEUTRAL || kind == Kind.READ || kind == Kind.WRITE || kind == Kind.OTHER;
    }

    private SqlEffect withKind(Kind newKind) {
        return new SqlEffect(newKind, state, dependency);
    }

    private static SqlEffect ofStatement(List<String> tokens, boolean movesAfterCall) {
        int start = 0;
        while (start < tokens.size() - 1
                && !Character.isLetter(tokens.get(start).charAt(0))) {
            start++;
        }
        SqlEffect effect = ofCommand(tokens.subList(start, tokens.size()), movesAfterCall);
        Kind kind = effect.kind;
        String state = effect.state;
        Dependency dependency = Dependency.NONE;
        for (int i = 0; i < tokens.size(); i++) {
            String token = tokens.get(i);
            String previous = tokenAt(tokens, i - 1);
            boolean isSystemVariable = token.startsWith("@@")
                    || (previous.equals(".") && tokenAt(tokens, i - 2).startsWith("@@"));
            boolean isCall = tokenAt(tokens, i + 1).equals("(");
            boolean hasNoArgument = isCall && tokenAt(tokens, i + 2).equals(")");
            switch (token.startsWith("@@") ? token.substring(2) : token) {
                case "GET_LOCK", "SERVICE_GET_READ_LOCKS", "SERVICE_GET_WRITE_LOCKS" ->
                    state = isCall ? "a named lock" : state;
                case "LAST_INSERT_ID", "IDENTITY" -> {
                    dependency = hasNoArgument || isSystemVariable ? Dependency.INSERT_ID : dependency;
                    kind = isCall && !hasNoArgument ? asWrite(kind) : kind;
                }
                case "LASTVAL", "CURRVAL" -> dependency = Dependency.SEQUENCE_VALUE;
                case "NEXTVAL", "SETVAL" -> kind = asWrite(kind);
                case "VALUE" -> {
                    kind = previous.equals("NEXT") ? asWrite(kind) : kind;
                    dependency = previous.equals("PREVIOUS") ? Dependency.SEQUENCE_VALUE : dependency;
                }
                case "FOUND_ROWS", "ROW_COUNT", "WARNING_COUNT", "ERROR_COUNT" ->
                    dependency = hasNoArgument || isSystemVariable ? Dependency.LAST_STATEMENT : dependency;
                case "WARNINGS", "ERRORS" ->
                    dependency = tokens.get(0).equals("SHOW") ? Dependency.LAST_STATEMENT : dependency;
                default -> state = token.startsWith("@") && !token.startsWith("@@") ? "a user variable" : state;
            }
        }
        boolean isRepeatable = kind == Kind.NEUTRAL || kind == Kind.SETTING;
        return new SqlEffect(state != null && isRepeatable ? Kind.READ : kind, state, dependency);
    }

    private static Kind asWrite(Kind kind) {
        return kind == Kind.READ || kind == Kind.NEUTRAL ? Kind.WRITE : kind;
    }

    private static SqlEffect ofCommand(List<String> tokens, boolean movesAfterCall) {
        String command = tokens.get(0);
        String second = tokenAt(tokens, 1);
        return switch (command) {
            case "SELECT" -> {
                if (tokens.contains("OUTFILE") || tokens.contains("DUMPFILE")) {
                    yield of(Kind.OTHER);
                }
                yield of(tokens.contains("FROM") || tokens.contains("(") ? Kind.READ : Kind.NEUTRAL);
            }
            case "SHOW", "DESCRIBE", "DESC", "TABLE", "VALUES" -> of(Kind.READ);
            case "WITH" -> of(tokens.contains("UPDATE") || tokens.contains("DELETE") ? Kind.WRITE : Kind.READ);
            case "INSERT", "UPDATE", "DELETE", "REPLACE", "DO", "EXPLAIN", "SAVEPOINT", "RELEASE" -> of(Kind.WRITE);
            case "USE" -> of(Kind.SETTING);
            case "SET" -> ofSet(tokens);
            case "START" -> of(second.equals("TRANSACTION") ? Kind.BEGIN : Kind.OTHER);
            case "BEGIN" -> tokens.size() == 1 || second.equals("WORK") ? of(Kind.BEGIN) : leaving(command);
            case "COMMIT", "ROLLBACK" -> {
                if (tokens.contains("TO")) {
                    yield of(Kind.WRITE);
                }
                boolean isPlain = tokens.size() == (second.equals("WORK") ? 2 : 1);
                yield isPlain ? of(Kind.valueOf(command)) : leaving(command + " " + second);
            }
            case "CREATE" ->
                tokenAt(tokens, second.equals("OR") ? 3 : 1).equals("TEMPORARY")
                        ? new SqlEffect(Kind.OTHER, "a temporary table", Dependency.NONE)
                        : of(Kind.OTHER);
            case "CALL" -> movesAfterCall ? of(Kind.OTHER) : leaving("CALL (see " + Option.MOVE_AFTER_CALL.key + ")");
            case "ALTER",
                    "DROP",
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
                    "KILL" -> of(Kind.OTHER);
            case "LOCK", "FLUSH", "XA", "PREPARE", "EXECUTE", "HANDLER" -> leaving(command);
            default -> leaving("a statement of an unknown kind");
        };
    }

    private static SqlEffect ofSet(List<String> tokens) {
        if (tokenAt(tokens, 1).equals("TRANSACTION")) {
            // It applies to the next transaction, which must therefore run on the same server.
            return of(Kind.BEGIN);
        }
        List<String> words = tokens.stream()
                .map(token -> token.startsWith("@@") ? token.substring(2) : token)
                .filter(word -> !Set.of("SET", "SESSION", "LOCAL", ".", ":").contains(word))
                .toList();
        if (words.size() == 3 && words.get(0).equals("AUTOCOMMIT")) {
            return switch (words.get(2)) {
                case "1", "ON", "TRUE" -> of(Kind.AUTOCOMMIT_ON);
                case "0", "OFF", "FALSE" -> of(Kind.AUTOCOMMIT_OFF);
                default -> leaving("SET");
            };
        }
        for (int i = 1; i < tokens.size(); i++) {
            boolean isTarget = i == 1 || tokens.get(i - 1).equals(",");
            if (tokens.get(i).startsWith("@@") && !isTarget) {
                return leaving("SET with an expression");
            }
        }
        return words.stream().anyMatch(UNREPEATABLE_SETTINGS::contains) ? leaving("SET") : of(Kind.SETTING);
    }

    private static SqlEffect leaving(String statement) {
        return new SqlEffect(Kind.OTHER, "the effect of " + statement, Dependency.NONE);
    }

    private static String tokenAt(List<String> tokens, int index) {
        return index >= 0 && index < tokens.size() ? tokens.get(index) : "";
    }
}
