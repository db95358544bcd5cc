package io.quorate.http.v2;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The declaration of a query parameter.
 *
 * @param allowedValues empty if any value is allowed
 * @param min the minimum of a number
 * @param max the maximum of a number; empty if there is none
 */
public record QueryParameter(
        String name, Kind kind, String description, List<String> allowedValues, long min, Optional<Long> max) {

    public enum Kind {
        TEXT,
        NUMBER,
        FLAG
    }

    static final QueryParameter DRY_RUN = flag("dryRun", "Returns the expected result without changing anything.");

    public QueryParameter {
        allowedValues = List.copyOf(allowedValues);
    }

    private QueryParameter(String name, Kind kind, String description, List<String> allowedValues) {
        this(name, kind, description, allowedValues, 0, Optional.empty());
    }

    public static QueryParameter text(String name, String description) {
        return new QueryParameter(name, Kind.TEXT, description, List.of());
    }

    public static QueryParameter number(String name, String description) {
        return new QueryParameter(name, Kind.NUMBER, description, List.of());
    }

    public static QueryParameter number(String name, String description, long min, long max) {
        return new QueryParameter(name, Kind.NUMBER, description, List.of(), min, Optional.of(max));
    }

    public static QueryParameter flag(String name, String description) {
        return new QueryParameter(name, Kind.FLAG, description, List.of("true", "false"));
    }

    boolean isInRange(long number) {
        return number >= min && max.filter(maximum -> number > maximum).isEmpty();
    }

    public static QueryParameter oneOf(String name, String description, String... allowedValues) {
        return new QueryParameter(name, Kind.TEXT, description, Arrays.asList(allowedValues));
    }
}
