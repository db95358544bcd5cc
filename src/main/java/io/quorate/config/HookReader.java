package io.quorate.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.base.text.Suggestion;
import io.quorate.config.Substitution.Rule;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookOptions;
import io.quorate.config.hooks.OnFailure;
import io.quorate.model.Secret;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads a list of hooks. Each hook is a string, or an object with {@code command} or {@code url}. Reports every error.
 */
final class HookReader {

    private static final Set<String> COMMON_FIELDS =
            Set.of("name", "timeoutSeconds", "onFailure", "attempts", "retryAfterSeconds", "async");
    private static final Set<String> COMMAND_FIELDS = Set.of("command", "input");
    private static final Set<String> WEBHOOK_FIELDS = Set.of("url", "headers", "caFile");
    private static final List<String> FIELDS = List.of(
            "name",
            "timeoutSeconds",
            "onFailure",
            "attempts",
            "retryAfterSeconds",
            "async",
            "command",
            "input",
            "url",
            "headers",
            "caFile");
    private static final Pattern HEADER_NAME = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]+");
    /** Headers that the HTTP client sets itself. */
    private static final Set<String> RESERVED_HEADERS =
            Set.of("connection", "content-length", "expect", "host", "upgrade", "transfer-encoding");

    private static final int MAX_TIMEOUT_SECONDS = 24 * 60 * 60;

    private final BiFunction<String, Rule, Substitution.Outcome> substitution;
    private final Consumer<Set<String>> secretVariableCollector;
    private final Consumer<String> errors;

    /**
     * Creates a reader for one list.
     *
     * @param secretVariableCollector receives the environment variables that secrets were read from
     * @param errors receives error messages, which omit the name of the list
     */
    HookReader(
            BiFunction<String, Rule, Substitution.Outcome> substitution,
            Consumer<Set<String>> secretVariableCollector,
            Consumer<String> errors) {
        this.substitution = substitution;
        this.secretVariableCollector = secretVariableCollector;
        this.errors = errors;
    }

    /** Empty if an error was reported. */
    Optional<List<HookDefinition>> read(JsonNode list) {
        List<HookDefinition> definitions = new ArrayList<>();
        for (int index = 0; index < list.size(); index++) {
            new Element(list.get(index), index + 1).read().ifPresent(definitions::add);
        }
        return definitions.size() == list.size() ? Optional.of(List.copyOf(definitions)) : Optional.empty();
    }

    /** Reads one element of the list, which defines one hook. */
    private final class Element {
        private final JsonNode node;
        private final int position;
        private boolean hasError;

        Element(JsonNode node, int position) {
            this.node = node;
            this.position = position;
        }

        Optional<HookDefinition> read() {
            if (node.isTextual()) {
                return substitute("command", node.textValue(), Rule.SHELL).map(HookDefinition::ofPlainString);
            }
            if (!node.isObject()) {
                error("must be a string or an object");
                return Optional.empty();
            }
            boolean isCommand = node.has("command");
            if (isCommand == node.has("url")) {
                error("needs either \"command\" or \"url\"");
                return Optional.empty();
            }
            checkFields(isCommand ? COMMAND_FIELDS : WEBHOOK_FIELDS);
            HookOptions options = options();
            Optional<? extends HookDefinition> definition = isCommand ? command(options) : webhook(options);
            return hasError ? Optional.empty() : definition.map(hook -> hook);
        }

        private Optional<HookDefinition.Command> command(HookOptions options) {
            boolean receivesEvent =
                    readChoice("input", "event", "none").orElse("event").equals("event");
            return text("command", Rule.SHELL).map(text -> new HookDefinition.Command(text, options, receivesEvent));
        }

        private Optional<HookDefinition.Webhook> webhook(HookOptions options) {
            Map<String, Secret> headers = headers();
            Optional<Path> caFile = text("caFile", Rule.STRICT).map(Path::of);
            return text("url", Rule.STRICT)
                    .flatMap(this::uri)
                    .map(uri -> new HookDefinition.Webhook(uri, headers, caFile, options));
        }

        private HookOptions options() {
            return new HookOptions(
                    text("name", Rule.STRICT),
                    number("timeoutSeconds", 0.001, MAX_TIMEOUT_SECONDS).map(Element::duration),
                    readChoice("onFailure", onFailureChoices()).flatMap(OnFailure::ofConfigName),
                    integer("attempts", HookOptions.MAX_ATTEMPTS).orElse(HookOptions.DEFAULTS.attempts()),
                    number("retryAfterSeconds", 0, (double) HookOptions.MAX_RETRY_DELAY.toSeconds())
                            .map(Element::duration)
                            .orElse(HookOptions.DEFAULTS.retryDelay()),
                    flag("async"));
        }

        private static String[] onFailureChoices() {
            return Arrays.stream(OnFailure.values()).map(OnFailure::configName).toArray(String[]::new);
        }

        private static Duration duration(double seconds) {
            return Duration.ofMillis(Math.round(seconds * 1000));
        }

        private void checkFields(Set<String> specificFields) {
            node.fieldNames().forEachRemaining(name -> {
                if (!COMMON_FIELDS.contains(name) && !specificFields.contains(name)) {
                    String suggestion = Suggestion.nearest(name, FIELDS, 2)
                            .filter(similarName -> !similarName.equals(name))
                            .map(similarName -> "; did you mean \"" + similarName + "\"?")
                            .orElse("");
                    error("has the unknown field \"" + name + "\"" + suggestion);
                }
            });
        }

        private Map<String, Secret> headers() {
            Map<String, Secret> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            JsonNode headersNode = node.path("headers");
            if (!headersNode.isMissingNode() && !headersNode.isObject()) {
                error("has \"headers\" that are not an object of strings");
                return headers;
            }
            for (Map.Entry<String, JsonNode> header : headersNode.properties()) {
                if (!HEADER_NAME.matcher(header.getKey()).matches()
                        || RESERVED_HEADERS.contains(header.getKey().toLowerCase(Locale.ROOT))) {
                    error("has the header \"" + header.getKey() + "\", which cannot be set");
                } else if (!header.getValue().isTextual()) {
                    error("has the header \"" + header.getKey() + "\" without a string value");
                } else {
                    substitute("headers", header.getValue().textValue(), Rule.STRICT)
                            .filter(value -> validateHeaderValue(header.getKey(), value))
                            .ifPresent(value -> headers.put(header.getKey(), Secret.of(value)));
                }
            }
            return headers;
        }

        private boolean validateHeaderValue(String name, String value) {
            boolean isValid = value.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 127 && c <= 255));
            if (!isValid) {
                error("has the header \"" + name + "\" with a line break or another character that HTTP forbids");
            }
            return isValid;
        }

        /** The error does not quote the URL, which may contain a secret. */
        private Optional<URI> uri(String text) {
            try {
                URI uri = new URI(text);
                String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
                if (uri.getHost() != null && (scheme.equals("http") || scheme.equals("https"))) {
                    return Optional.of(uri);
                }
            } catch (URISyntaxException e) {
                // Reported below.
            }
            error("has a \"url\" that is not an http:// or https:// URL");
            return Optional.empty();
        }

        private Optional<String> text(String field, Rule rule) {
            JsonNode value = node.path(field);
            if (value.isMissingNode()) {
                return Optional.empty();
            }
            if (!value.isTextual() || value.textValue().isBlank()) {
                error("has a \"" + field + "\" that is empty or not a string");
                return Optional.empty();
            }
            return substitute(field, value.textValue(), rule);
        }

        private Optional<String> substitute(String field, String rawText, Rule rule) {
            Substitution.Outcome outcome = substitution.apply(rawText, rule);
            if (rule == Rule.STRICT) {
                secretVariableCollector.accept(outcome.variables());
            }
            Optional<String> error = rule == Rule.STRICT ? outcome.redactedError() : outcome.error();
            error.ifPresent(reason -> error("\"" + field + "\": " + reason));
            return error.isPresent() ? Optional.empty() : Optional.of(outcome.text());
        }

        private Optional<String> readChoice(String field, String... choices) {
            Optional<String> value = text(field, Rule.STRICT);
            if (value.isPresent() && !List.of(choices).contains(value.get())) {
                error("has \"" + field + "\" set to \"" + value.get() + "\"; expected one of "
                        + Arrays.stream(choices)
                                .map(choice -> '"' + choice + '"')
                                .collect(Collectors.joining(", ")));
                return Optional.empty();
            }
            return value;
        }

        private Optional<Double> number(String field, double min, double max) {
            JsonNode value = node.path(field);
            if (value.isMissingNode()) {
                return Optional.empty();
            }
            if (!value.isNumber() || value.doubleValue() < min || value.doubleValue() > max) {
                error("has \"%s\" set to %s; expected a number from %s to %s"
                        .formatted(field, value, formatNumber(min), formatNumber(max)));
                return Optional.empty();
            }
            return Optional.of(value.doubleValue());
        }

        private static String formatNumber(double number) {
            return number == Math.rint(number) ? String.valueOf((long) number) : String.valueOf(number);
        }

        private Optional<Integer> integer(String field, int max) {
            Optional<Double> value = number(field, 1, max);
            if (value.isPresent() && value.get() != Math.rint(value.get())) {
                error("has \"" + field + "\" set to " + value.get() + "; expected a whole number");
                return Optional.empty();
            }
            return value.map(Double::intValue);
        }

        private boolean flag(String field) {
            JsonNode value = node.path(field);
            if (!value.isMissingNode() && !value.isBoolean()) {
                error("has \"" + field + "\" set to " + value + "; expected true or false");
            }
            return value.asBoolean(false);
        }

        private void error(String message) {
            hasError = true;
            errors.accept("hook " + position + " " + message);
        }
    }
}
