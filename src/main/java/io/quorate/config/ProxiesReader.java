package io.quorate.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.base.regex.UserPattern;
import io.quorate.base.text.Suggestion;
import io.quorate.model.Printable;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyDefinition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads {@code Proxies}, and reports every error. No error quotes a password. */
final class ProxiesReader {

    private static final List<String> COMMON_FIELDS = List.of("type", "clusters", "address", "writerAddress");
    private static final String PASSWORD = "password";
    private static final String EXACT_ALIAS = "alias=";
    private static final String ALIAS_PATTERN = "alias~=";

    private final List<? extends ProxySyntax> kinds;
    private final Substitution substitution;
    private final Consumer<Set<String>> secretVariableCollector;
    private final Consumer<String> errors;
    private int errorCount;

    /**
     * @param secretVariableCollector receives the environment variables that passwords were read from
     * @param errors receives error messages, which omit the name of the key
     */
    ProxiesReader(
            List<? extends ProxySyntax> kinds,
            Substitution substitution,
            Consumer<Set<String>> secretVariableCollector,
            Consumer<String> errors) {
        this.kinds = kinds;
        this.substitution = substitution;
        this.secretVariableCollector = secretVariableCollector;
        this.errors = errors;
    }

    /** Empty if an error was reported. */
    Optional<Map<String, ProxyDefinition>> read(JsonNode object) {
        Map<String, ProxyDefinition> proxies = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            new Fields(entry.getKey(), entry.getValue()).read().ifPresent(proxy -> proxies.put(proxy.name(), proxy));
        }
        return errorCount > 0 ? Optional.empty() : Optional.of(Collections.unmodifiableMap(proxies));
    }

    private final class Fields {
        private final String name;
        private final JsonNode node;

        Fields(String name, JsonNode node) {
            this.name = name;
            this.node = node;
        }

        Optional<ProxyDefinition> read() {
            if (!AlertReceiversReader.isName(name)) {
                error("needs a name of " + AlertReceiversReader.NAME_RULE);
                return Optional.empty();
            }
            Optional<String> type = text("type");
            Optional<? extends ProxySyntax> kind = kinds.stream()
                    .filter(candidate -> candidate.type().equalsIgnoreCase(type.orElse("")))
                    .findFirst();
            if (kind.isEmpty()) {
                error("must be an object whose \"type\" is "
                        + kinds.stream()
                                .map(candidate -> '"' + candidate.type() + '"')
                                .collect(Collectors.joining(" or ")));
            }
            return kind.map(this::definition);
        }

        private ProxyDefinition definition(ProxySyntax kind) {
            int earlierErrors = errorCount;
            node.fieldNames().forEachRemaining(field -> checkIsKnown(field, kind));
            if (!node.has("address")) {
                error("needs \"address\", the proxy's administrative interface");
            }
            Optional<String> writerAddress = text("writerAddress");
            if (writerAddress.isPresent()
                    && ProxyDefinition.parseAddress(writerAddress.get()).isEmpty()) {
                error("has an invalid \"writerAddress\"; expected host:port");
            }
            Map<String, String> options = new LinkedHashMap<>();
            kind.optionNames().stream()
                    .filter(field -> !field.equals(PASSWORD))
                    .forEach(field -> text(field).ifPresent(value -> options.put(field, value)));
            ProxyDefinition definition = new ProxyDefinition(
                    name,
                    kind.type(),
                    clusters(),
                    text("address").orElse(""),
                    writerAddress,
                    Secret.of(text(PASSWORD).orElse("")),
                    options);
            if (errorCount == earlierErrors) {
                kind.check(definition).forEach(problem -> error("is invalid: " + problem));
            }
            return definition;
        }

        private void checkIsKnown(String field, ProxySyntax kind) {
            List<String> knownFields = Stream.concat(COMMON_FIELDS.stream(), kind.optionNames().stream())
                    .toList();
            if (!knownFields.contains(field)) {
                error("has the field \"" + Printable.escapeLine(field) + "\", which its type does not take"
                        + Suggestion.nearest(field, knownFields, 3)
                                .map(similarName -> "; did you mean \"" + similarName + "\"?")
                                .orElse(""));
            }
        }

        private List<String> clusters() {
            JsonNode list = node.path("clusters");
            if (!list.isArray() || list.isEmpty()) {
                error("needs \"clusters\", a list of aliases or alias~=EXPRESSION, such as [\"shop\"]");
                return List.of();
            }
            List<String> entries = new ArrayList<>();
            list.forEach(element ->
                    substituted("clusters", element).map(this::filterEntry).ifPresent(entries::add));
            return List.copyOf(entries);
        }

        /** A plain entry is an alias. It must not match a cluster's name, which changes with the primary. */
        private String filterEntry(String entry) {
            if (entry.startsWith(ALIAS_PATTERN)) {
                try {
                    UserPattern.compile(entry.substring(ALIAS_PATTERN.length()));
                } catch (PatternSyntaxException e) {
                    error("has an invalid expression in \"clusters\": " + e.getDescription());
                }
                return entry;
            }
            if (entry.equals("*") || entry.startsWith(EXACT_ALIAS)) {
                return entry;
            }
            if (entry.contains("*")) {
                error("has a pattern in \"clusters\"; write it as a regular expression, such as alias~=^shop-");
            }
            return EXACT_ALIAS + entry;
        }

        private Optional<String> text(String field) {
            return Optional.ofNullable(node.get(field)).flatMap(value -> substituted(field, value));
        }

        private Optional<String> substituted(String field, JsonNode value) {
            if (!value.isValueNode() || value.isNull()) {
                error("has an invalid \"" + field + "\"; expected a single value");
                return Optional.empty();
            }
            Substitution.Outcome outcome = substitution.apply(value.asText(), Substitution.Rule.STRICT);
            if (field.equals(PASSWORD)) {
                secretVariableCollector.accept(outcome.variables());
            }
            outcome.redactedError().ifPresent(reason -> error("has an invalid \"" + field + "\": " + reason));
            return outcome.error().isPresent() ? Optional.empty() : Optional.of(outcome.text());
        }

        private void error(String message) {
            errorCount++;
            errors.accept("\"" + Printable.escapeLine(name) + "\" " + message);
        }
    }
}
