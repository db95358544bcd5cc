package io.quorate.http.v2;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * One parameter of the query.
 *
 * @param words the values it takes; empty for any
 * @param least of a number
 * @param most of a number; empty when there is no limit
 */
public record Query(String name, Kind kind, String meaning, List<String> words, long least, Optional<Long> most) {

    /** What its values look like. */
    public enum Kind {
        TEXT,
        NUMBER,
        FLAG
    }

    static final Query DRY_RUN = flag("dryRun", "Returns the expected result without changing anything.");

    public Query {
        words = List.copyOf(words);
    }

    private Query(String name, Kind kind, String meaning, List<String> words) {
        this(name, kind, meaning, words, 0, Optional.empty());
    }

    public static Query text(String name, String meaning) {
        return new Query(name, Kind.TEXT, meaning, List.of());
    }

    public static Query number(String name, String meaning) {
        return new Query(name, Kind.NUMBER, meaning, List.of());
    }

    public static Query number(String name, String meaning, long least, long most) {
        return new Query(name, Kind.NUMBER, meaning, List.of(), least, Optional.of(most));
    }

    public static Query flag(String name, String meaning) {
        return new Query(name, Kind.FLAG, meaning, List.of("true", "false"));
    }

    /** Whether the number is one that it takes. */
    boolean takes(long number) {
        return number >= least && most.filter(highest -> number > highest).isEmpty();
    }

    public static Query word(String name, String meaning, String... words) {
        return new Query(name, Kind.TEXT, meaning, Arrays.asList(words));
    }
}
