package io.quorate.service.catalog;

import io.quorate.model.gtid.GtidSyntaxException;
import io.quorate.service.Failures;
import io.quorate.service.Rejected;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * An option of an operation.
 *
 * @param kind the type, as API v2 describes it
 * @param parser returns empty for text of the wrong type
 * @param defaultValue empty for a required option
 */
public record OperationOption<T>(
        String name, String kind, Function<String, Optional<T>> parser, Optional<T> defaultValue) {

    static OperationOption<String> text(String name) {
        return matching(name, "text", "(?s).*", text -> text);
    }

    static OperationOption<Boolean> flag(String name) {
        return matching(name, "flag", "true|false", Boolean::valueOf);
    }

    static OperationOption<Integer> number(String name) {
        return matching(name, "number", "\\d{1,9}", Integer::valueOf);
    }

    static OperationOption<Duration> seconds(String name) {
        return matching(name, "seconds", "\\d{1,9}", text -> Duration.ofSeconds(Long.parseLong(text)));
    }

    static <T> OperationOption<T> matching(String name, String kind, String regex, Function<String, T> converter) {
        return new OperationOption<>(
                name,
                kind,
                text -> text.matches(regex) ? Optional.of(converter.apply(text)) : Optional.empty(),
                Optional.empty());
    }

    OperationOption<T> withDefault(T value) {
        return new OperationOption<>(name, kind, parser, Optional.of(value));
    }

    T read(Map<String, String> options) {
        String text = options.get(name);
        if (text == null) {
            return defaultValue.orElseThrow(
                    () -> Rejected.invalidField("options", "has no '" + name + "', which is required"));
        }
        try {
            return parser.apply(text).orElseThrow(() -> invalidValue(text, "expected " + kind));
        } catch (GtidSyntaxException e) {
            throw invalidValue(text, Failures.messageOf(e));
        }
    }

    private Rejected invalidValue(String text, String reason) {
        return Rejected.invalidField("options." + name, "is '" + text + "'; " + reason);
    }
}
