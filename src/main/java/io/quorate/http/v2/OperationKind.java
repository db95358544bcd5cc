package io.quorate.http.v2;

import io.quorate.api.v2.OperationDocument;
import io.quorate.api.v2.OperationDocument.Option;
import io.quorate.api.v2.Wire;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSyntaxException;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.operations.plan.Operation;
import io.quorate.service.Failures;
import io.quorate.service.Rejected;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * One kind of operation, read off its record: the first server it names is the {@code instance}, the second the {@code
 * target}, everything else is an option under the name that it has there.
 */
public final class OperationKind {

    private final Class<? extends Operation> type;
    private final String summary;
    private final List<RecordComponent> components;

    OperationKind(Class<? extends Operation> type, String summary) {
        this.type = type;
        this.summary = summary;
        this.components = Arrays.asList(type.getRecordComponents());
    }

    /** {@code MoveByGtid} is {@code move-by-gtid}. */
    public String name() {
        return type.getSimpleName().replaceAll("(?<!^)([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }

    private static Type inner(Type type) {
        return isOptional(type) ? ((ParameterizedType) type).getActualTypeArguments()[0] : type;
    }

    private static boolean isOptional(Type type) {
        return type instanceof ParameterizedType parameterized && parameterized.getRawType() == Optional.class;
    }

    private List<RecordComponent> servers() {
        return components.stream()
                .filter(component -> inner(component.getGenericType()) == InstanceKey.class)
                .toList();
    }

    private List<RecordComponent> others() {
        return components.stream()
                .filter(component -> inner(component.getGenericType()) != InstanceKey.class)
                .toList();
    }

    public boolean takesTarget() {
        return servers().size() > 1;
    }

    boolean needsTarget() {
        return takesTarget() && !isOptional(servers().get(1).getGenericType());
    }

    public OperationDocument document() {
        return new OperationDocument(
                name(),
                summary,
                servers().get(0).getName(),
                takesTarget() ? Optional.of(servers().get(1).getName()) : Optional.empty(),
                needsTarget(),
                others().stream()
                        .map(other ->
                                new Option(other.getName(), kind(inner(other.getGenericType())), !isLenient(other)))
                        .toList());
    }

    /** What is optional may be left out, a pattern, and a question that is answered no; which way to switch may not. */
    private static boolean isLenient(RecordComponent component) {
        return isOptional(component.getGenericType())
                || isQuestion(component)
                || component.getName().equals("pattern");
    }

    private static boolean isQuestion(RecordComponent component) {
        return component.getType() == boolean.class && component.getName().startsWith("is");
    }

    private static String kind(Type type) {
        if (type == Duration.class) {
            return "seconds";
        }
        if (type == boolean.class) {
            return "flag";
        }
        if (type == int.class || type == long.class) {
            return "number";
        }
        if (type == OracleGtidSet.class) {
            return "transactions";
        }
        return type instanceof Class<?> plain && plain.isEnum() ? String.join(", ", words(plain)) : "text";
    }

    private static List<String> words(Class<?> type) {
        return Arrays.stream(type.getEnumConstants())
                .map(constant -> Wire.word((Enum<?>) constant))
                .toList();
    }

    /** @param options by name; one that the kind does not take is refused */
    public Operation make(InstanceKey instance, Optional<InstanceKey> target, Map<String, String> options) {
        TreeSet<String> unknown = new TreeSet<>(options.keySet());
        others().forEach(other -> unknown.remove(other.getName()));
        if (!unknown.isEmpty()) {
            throw Rejected.field(
                    "options",
                    "has " + unknown + "; " + name() + " takes "
                            + others().stream().map(RecordComponent::getName).toList());
        }
        List<Object> arguments = new ArrayList<>();
        for (RecordComponent component : components) {
            Optional<Object> value = given(component, instance, target, options);
            arguments.add(
                    isOptional(component.getGenericType())
                            ? value
                            : value.or(() -> absent(component)).orElseThrow());
        }
        return constructed(arguments);
    }

    private Optional<Object> given(
            RecordComponent component,
            InstanceKey instance,
            Optional<InstanceKey> target,
            Map<String, String> options) {
        return switch (servers().indexOf(component)) {
            case 0 -> Optional.of(instance);
            case 1 -> target.map(key -> key);
            default -> Optional.ofNullable(options.get(component.getName())).map(text -> parsed(component, text));
        };
    }

    private Optional<Object> absent(RecordComponent component) {
        if (isQuestion(component)) {
            return Optional.of(false);
        }
        if (isLenient(component)) {
            return Optional.of("");
        }
        throw servers().contains(component)
                ? Rejected.field("target", "is missing; " + name() + " needs one: " + component.getName())
                : Rejected.field("options", "has no '" + component.getName() + "'; " + name() + " needs it");
    }

    private Object parsed(RecordComponent component, String text) {
        Type wanted = inner(component.getGenericType());
        String name = "options." + component.getName();
        if (wanted == String.class) {
            return text;
        }
        if (wanted == boolean.class && (text.equals("true") || text.equals("false"))) {
            return Boolean.valueOf(text);
        }
        boolean isNumber = text.matches("\\d{1,9}");
        if (wanted == Duration.class && isNumber) {
            return Duration.ofSeconds(Long.parseLong(text));
        }
        if (wanted == OracleGtidSet.class) {
            return transactions(name, text);
        }
        if (wanted == long.class && text.matches("\\d{1,18}")) {
            return Long.valueOf(text);
        }
        if (wanted == int.class && isNumber) {
            return Integer.valueOf(text);
        }
        if (wanted instanceof Class<?> plain && plain.isEnum()) {
            return Arrays.stream(plain.getEnumConstants())
                    .filter(constant -> Wire.word((Enum<?>) constant).equals(text))
                    .findFirst()
                    .orElseThrow(() -> Rejected.field(name, "is '" + text + "'; expected one of " + words(plain)));
        }
        throw Rejected.field(name, "is '" + text + "'; expected " + kind(wanted));
    }

    private static OracleGtidSet transactions(String name, String text) {
        try {
            return OracleGtidSet.parse(text);
        } catch (GtidSyntaxException e) {
            throw Rejected.field(name, "is '" + text + "'; " + e.getMessage());
        }
    }

    private Operation constructed(List<Object> arguments) {
        try {
            Constructor<? extends Operation> constructor = type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
            return constructor.newInstance(arguments.toArray());
        } catch (InvocationTargetException e) {
            throw Rejected.field(
                    "options", "is refused by " + name() + ": " + Failures.sentence(e.getTargetException()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("every kind of operation is a public record", e);
        }
    }
}
