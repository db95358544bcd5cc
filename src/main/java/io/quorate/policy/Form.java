package io.quorate.policy;

import io.quorate.model.UserPattern;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/**
 * How a value is written.
 *
 * @param expectation the end of the sentence "expected …"
 * @param reader empty for a text that is no such value
 * @param writer its own inverse
 */
record Form<T>(String expectation, Function<String, Optional<T>> reader, Function<T, String> writer) {

    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    static final Form<Boolean> FLAG = new Form<>(
            "true or false",
            text -> text.equals("true") || text.equals("false") ? Optional.of(text.equals("true")) : Optional.empty(),
            String::valueOf);

    static final Form<Duration> SECONDS = spans("seconds", Duration.ofSeconds(1));
    static final Form<Duration> MINUTES = spans("minutes", Duration.ofMinutes(1));

    /** 1 or more. */
    static final Form<Integer> COUNT = new Form<>(
            "a whole number of 1 or more", text -> number(text).filter(number -> number > 0), String::valueOf);

    /** One expression in place of a list: whatever it finds. */
    static final Form<List<UserPattern>> PATTERN = new Form<>(
            "a regular expression that is searched for in host:port",
            Form::pattern,
            patterns -> patterns.stream().map(UserPattern::pattern).collect(Collectors.joining("|")));

    /** The name of a set that the configuration defines. */
    static final Form<String> NAME = new Form<>("the name of a set of the configuration", Optional::of, name -> name);

    private static Form<Duration> spans(String unit, Duration one) {
        return new Form<>(
                "a whole number of " + unit,
                text -> number(text).map(one::multipliedBy),
                span -> String.valueOf(span.toMillis() / one.toMillis()));
    }

    private static Optional<Integer> number(String text) {
        return NUMBER.matcher(text).matches() ? Optional.of(Integer.parseInt(text)) : Optional.empty();
    }

    private static Optional<List<UserPattern>> pattern(String text) {
        try {
            return Optional.of(List.of(UserPattern.compile(text)));
        } catch (PatternSyntaxException e) {
            return Optional.empty();
        }
    }

    /** One of these, in lower case, with a dash for an underscore. */
    static <E extends Enum<E>> Form<E> word(Class<E> type) {
        Function<E, String> writer =
                constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
        List<E> constants = Arrays.asList(type.getEnumConstants());
        return new Form<>(
                "one of " + constants.stream().map(writer).collect(Collectors.joining(", ")),
                text -> constants.stream()
                        .filter(constant -> writer.apply(constant).equals(text))
                        .findFirst(),
                writer);
    }
}
