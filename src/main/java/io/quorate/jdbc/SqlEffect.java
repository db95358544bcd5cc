package io.quorate.jdbc;

import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * What a statement may do, judged by its text. It tells the driver what to ask the server afterwards, and what to
 * report if no answer comes.
 *
 * @param changes the {@link SessionValues} that it may change, in order
 * @param reads the user variables that it only reads
 * @param pins the state that it may leave
 * @param releases the pins that end if it succeeds
 */
record SqlEffect(
        Kind kind,
        Dependency dependency,
        Set<Trait> traits,
        Set<String> changes,
        Set<String> reads,
        Set<Pin> pins,
        Set<Pin> releases) {

    enum Kind {
        /** Touches no table, and changes nothing. */
        NEUTRAL,
        /** Changes only values of the session, and nothing if it fails. */
        SETTING,
        /** Sets options of the next transaction. */
        OPTIONS,
        AUTOCOMMIT_ON,
        AUTOCOMMIT_OFF,
        /** A query. It can still write, through a stored function that it or a view calls. */
        READ,
        /** One statement that cannot commit a transaction that is open. */
        WRITE,
        BEGIN,
        COMMIT,
        ROLLBACK,
        /** May commit, and may fail after it has run in part. */
        OTHER;

        boolean touchesData() {
            return this == READ || this == WRITE || this == OTHER;
        }
    }

    /** The earlier statement whose result this one asks the server for. */
    enum Dependency {
        NONE,
        INSERT_ID,
        SEQUENCE_VALUE,
        LAST_STATEMENT
    }

    enum Trait {
        /** {@code ROW_COUNT()} is 0 afterwards. */
        AFFECTS_NO_ROWS,
        /** Leaves the same {@code ROW_COUNT()} and {@code FOUND_ROWS()} as a query of the driver. */
        RETURNS_ONE_ROW,
        USES_TABLES,
        MAY_CHAIN,
        SETS_READ_ONLY,
        /** A JDBC method that the wrapped driver may skip. The status is then that of an earlier call. */
        MAY_SEND_NOTHING,
        USES_SAVEPOINT,
        MAY_RELEASE_LOCKS,
        MAY_RENAME_TABLES,
        /** Sets variables for its own duration, which the server reports as a change of the session. */
        HAS_OWN_VARIABLES,
        /** Lifts the session's read-only mode. */
        ALLOWS_WRITES,
        /** Several statements, or a batch. */
        IS_LIST
    }

    static final SqlEffect NEUTRAL = of(Kind.NEUTRAL);

    static SqlEffect of(Kind kind, Trait... traits) {
        return new SqlEffect(kind, Dependency.NONE, Set.of(traits), Set.of(), Set.of(), Set.of(), Set.of());
    }

    static SqlEffect ofSetting(String value) {
        return new SqlEffect(
                Kind.SETTING,
                Dependency.NONE,
                Set.of(Trait.AFFECTS_NO_ROWS),
                Set.of(value),
                Set.of(),
                Set.of(),
                Set.of());
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** The effect of a batch. It releases nothing, because it may run in part. */
    SqlEffect then(SqlEffect next) {
        return then(next, kind == Kind.WRITE && next.kind == Kind.WRITE ? Kind.WRITE : Kind.OTHER);
    }

    SqlEffect then(SqlEffect next, Kind listKind) {
        boolean keepsDependency =
                dependency != Dependency.NONE || kind == Kind.WRITE || next.dependency == Dependency.LAST_STATEMENT;
        Set<Trait> listTraits = EnumSet.of(Trait.IS_LIST);
        listTraits.addAll(traits);
        listTraits.remove(Trait.AFFECTS_NO_ROWS);
        listTraits.remove(Trait.RETURNS_ONE_ROW);
        listTraits.addAll(next.traits);
        Set<String> listReads = new LinkedHashSet<>(next.reads);
        listReads.removeAll(changes);
        // No server reports the options of the next transaction.
        boolean hasOptions = kind == Kind.OPTIONS || next.kind == Kind.OPTIONS;
        return new SqlEffect(
                listKind,
                keepsDependency ? dependency : next.dependency,
                listTraits,
                union(changes, next.changes),
                union(reads, listReads),
                union(union(pins, next.pins), hasOptions ? Set.of(Pin.Cause.UNKNOWN.pin()) : Set.of()),
                Set.of());
    }

    private static <T> Set<T> union(Set<T> first, Set<T> second) {
        if (second.isEmpty()) {
            return first;
        }
        Set<T> union = new LinkedHashSet<>(first);
        union.removeAll(second);
        union.addAll(second);
        return union;
    }
}
