package io.quorate.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.base.regex.UserPattern;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.KeyType;
import io.quorate.config.keys.RetiredWords;
import io.quorate.model.Secret;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.PatternSyntaxException;

/**
 * Converts a JSON value to the value of a key. Substitutes variables, and validates the type, bounds, allowed words and
 * regular expression syntax. Each error is added to the findings, and the value is then absent.
 */
final class ValueReader {

    /**
     * The password keys in which orchestrator substitutes variables. For compatibility, an unset variable in these keys
     * becomes an empty string instead of an error.
     */
    private static final Set<String> UNSET_IS_EMPTY_KEYS = Set.of("MySQLOrchestratorPassword", "MySQLTopologyPassword");

    private static final int MAX_EXCERPT_LENGTH = 80;

    private final Substitution substitution;
    private final FeatureRules features;
    private final Findings findings;
    private final Set<String> secretVariables = new TreeSet<>();

    ValueReader(ConfigEnvironment environment, Findings findings) {
        this.substitution = new Substitution(environment);
        this.features = environment.features();
        this.findings = findings;
    }

    /** Reads an entry whose JSON value is not {@code null}. */
    Optional<Object> read(Key<?> key, SourceFile.Entry entry) {
        return new EntryReader(key, entry).value();
    }

    /** The text after substitution, under the rule for its key. */
    Substitution.Outcome substitute(Key<?> key, String text) {
        Substitution.Outcome outcome = substitution.apply(text, ruleFor(key));
        if (key.isSecret()) {
            secretVariables.addAll(outcome.variables());
        }
        return outcome;
    }

    /** The environment variables that secrets have been read from so far. */
    Set<String> secretVariables() {
        return Collections.unmodifiableSet(secretVariables);
    }

    private static Substitution.Rule ruleFor(Key<?> key) {
        return UNSET_IS_EMPTY_KEYS.contains(key.aliasTarget().orElse(key.name()))
                ? Substitution.Rule.UNSET_IS_EMPTY
                : Substitution.Rule.STRICT;
    }

    private final class EntryReader {
        private final Key<?> key;
        private final SourceFile.Entry entry;

        EntryReader(Key<?> key, SourceFile.Entry entry) {
            this.key = key;
            this.entry = entry;
        }

        Optional<Object> value() {
            JsonNode node = entry.value();
            if (key.type() == KeyType.MAPPING) {
                return node.isObject() ? mapping(node) : reportInvalidValue();
            }
            if (key.type() == KeyType.HOOK_SETS) {
                return node.isObject() ? hookSets(node) : reportInvalidValue();
            }
            if (key.type() == KeyType.ALERT_RECEIVERS) {
                return node.isObject() ? alertReceivers(node) : reportInvalidValue();
            }
            if (key.type() == KeyType.PROXIES) {
                return node.isObject() ? proxies(node) : reportInvalidValue();
            }
            if (key.type() == KeyType.COMMANDS) {
                return node.isArray() ? hooks(node) : reportInvalidValue();
            }
            if (key.type().isList()) {
                return node.isArray() ? list(node) : reportInvalidValue();
            }
            if (node.isTextual()) {
                return fromText(node.textValue());
            }
            return switch (key.type()) {
                case FLAG -> node.isBoolean() ? Optional.of(node.booleanValue()) : reportInvalidValue();
                case INTEGER, NUMBER -> node.isNumber() ? number(node.doubleValue()) : reportInvalidValue();
                case TEXT,
                        WORD,
                        SECRET,
                        PATTERN,
                        TEXTS,
                        COMMANDS,
                        PATTERNS,
                        HOST_PATTERNS,
                        CLUSTER_FILTERS,
                        MAPPING,
                        HOOK_SETS,
                        ALERT_RECEIVERS,
                        PROXIES -> reportInvalidValue();
            };
        }

        private Optional<Object> fromText(String rawText) {
            Optional<String> substituted = substituteOrReport(rawText);
            if (substituted.isEmpty()) {
                return Optional.empty();
            }
            String text = substituted.get();
            return switch (key.type()) {
                case TEXT -> Optional.of(text);
                case SECRET -> Optional.of(Secret.of(text));
                case PATTERN -> validatePattern(text, rawText) ? Optional.of(text) : Optional.empty();
                case WORD -> word(text);
                case FLAG -> flag(text);
                case INTEGER, NUMBER -> parseNumber(text);
                case TEXTS,
                        COMMANDS,
                        PATTERNS,
                        HOST_PATTERNS,
                        CLUSTER_FILTERS,
                        MAPPING,
                        HOOK_SETS,
                        ALERT_RECEIVERS,
                        PROXIES -> reportInvalidValue();
            };
        }

        private Optional<String> substituteOrReport(String rawText) {
            Substitution.Outcome outcome = substitute(key, rawText);
            (key.isSecret() ? outcome.redactedError() : outcome.error()).ifPresent(this::error);
            outcome.warning()
                    .ifPresent(warning ->
                            findings.warning(Optional.of(entry.location()), key.name(), entry.name() + ": " + warning));
            return outcome.error().isPresent() ? Optional.empty() : Optional.of(outcome.text());
        }

        private Optional<Object> flag(String text) {
            return switch (text.strip().toLowerCase(Locale.ROOT)) {
                case "true" -> Optional.of(true);
                case "false" -> Optional.of(false);
                default -> reportInvalidValue();
            };
        }

        private Optional<Object> parseNumber(String text) {
            try {
                return number(new BigDecimal(text.strip()).doubleValue());
            } catch (NumberFormatException e) {
                return reportInvalidValue();
            }
        }

        private Optional<Object> number(double value) {
            boolean isWhole = value == Math.rint(value) && Math.abs(value) <= Integer.MAX_VALUE;
            if (value < key.min() || value > key.max() || Double.isNaN(value)) {
                return reportInvalidValue();
            }
            if (key.type() == KeyType.NUMBER) {
                return Optional.of(value);
            }
            return isWhole ? Optional.of((int) value) : reportInvalidValue();
        }

        private Optional<Object> word(String text) {
            Optional<String> matchingWord =
                    key.allowedWords().stream().filter(text::equalsIgnoreCase).findFirst();
            Optional<String> advice = RetiredWords.advice(key, text);
            if (advice.isPresent()) {
                findings.error(
                        Optional.of(entry.location()),
                        key.name(),
                        entry.name() + " is " + displayValue() + advice.get());
                return Optional.empty();
            }
            if (matchingWord.isEmpty() && key.fallbackWord().isPresent()) {
                String fallback = key.fallbackWord().get();
                findings.warning(
                        Optional.of(entry.location()),
                        key.name(),
                        entry.name() + " is " + displayValue() + ", which is unknown and is treated as \"" + fallback
                                + "\"; expected " + key.describeExpectedValue());
                return Optional.of(fallback);
            }
            return matchingWord.isPresent() ? matchingWord.map(word -> word) : reportInvalidValue();
        }

        private Optional<Object> hooks(JsonNode node) {
            return hooks(node, this::error).map(definitions -> definitions);
        }

        private Optional<List<HookDefinition>> hooks(JsonNode node, Consumer<String> errors) {
            return new HookReader(substitution::apply, secretVariables::addAll, errors).read(node);
        }

        private Optional<Object> hookSets(JsonNode node) {
            return new HookSetsReader(this::hooks, this::error).read(node).map(sets -> sets);
        }

        private Optional<Object> alertReceivers(JsonNode node) {
            return new AlertReceiversReader(substitution, secretVariables::addAll, this::error)
                    .read(node)
                    .map(receivers -> receivers);
        }

        private Optional<Object> proxies(JsonNode node) {
            return new ProxiesReader(features.proxyKinds(), substitution, secretVariables::addAll, this::error)
                    .read(node)
                    .map(proxies -> proxies);
        }

        private Optional<Object> list(JsonNode node) {
            List<String> texts = new ArrayList<>();
            for (JsonNode element : node) {
                if (!element.isTextual()) {
                    return reportInvalidValue();
                }
                String rawText = element.textValue();
                substituteOrReport(rawText)
                        .filter(text -> validateElement(text, rawText))
                        .ifPresent(texts::add);
            }
            return texts.size() == node.size() ? Optional.of(List.copyOf(texts)) : Optional.empty();
        }

        private boolean validateElement(String text, String rawText) {
            return switch (key.type()) {
                case PATTERNS, HOST_PATTERNS -> validatePattern(text, rawText);
                case CLUSTER_FILTERS -> validateClusterFilter(text, rawText);
                case FLAG,
                        INTEGER,
                        NUMBER,
                        TEXT,
                        WORD,
                        SECRET,
                        PATTERN,
                        TEXTS,
                        COMMANDS,
                        MAPPING,
                        HOOK_SETS,
                        ALERT_RECEIVERS,
                        PROXIES -> true;
            };
        }

        private boolean validateClusterFilter(String text, String rawText) {
            if (text.equals("*") || text.startsWith("alias=")) {
                return true;
            }
            return validatePattern(text.startsWith("alias~=") ? text.substring("alias~=".length()) : text, rawText);
        }

        private Optional<Object> mapping(JsonNode node) {
            Map<String, String> pairs = new LinkedHashMap<>();
            for (Map.Entry<String, JsonNode> pair : node.properties()) {
                if (!pair.getValue().isTextual()) {
                    return reportInvalidValue();
                }
                Optional<String> text = substituteOrReport(pair.getValue().textValue());
                boolean isKeyValid =
                        !key.name().equals("ClusterNameToAlias") || validatePattern(pair.getKey(), pair.getKey());
                text.filter(value -> isKeyValid).ifPresent(value -> pairs.put(pair.getKey(), value));
            }
            return pairs.size() == node.size() ? Optional.of(Collections.unmodifiableMap(pairs)) : Optional.empty();
        }

        private boolean validatePattern(String text, String rawText) {
            try {
                UserPattern.compileGo(text);
                return true;
            } catch (PatternSyntaxException e) {
                error("\"" + truncate(rawText) + "\" is not a regular expression: " + e.getDescription()
                        + (e.getIndex() >= 0 ? " near character " + (e.getIndex() + 1) : ""));
                return false;
            }
        }

        private Optional<Object> reportInvalidValue() {
            findings.error(
                    Optional.of(entry.location()),
                    key.name(),
                    entry.name() + " is " + displayValue() + "; expected " + key.describeExpectedValue());
            return Optional.empty();
        }

        private void error(String reason) {
            findings.error(Optional.of(entry.location()), key.name(), entry.name() + ": " + reason);
        }

        /**
         * The value for error messages, as written in the file. The substituted value is not shown, because a variable
         * may hold a secret.
         */
        private String displayValue() {
            return key.isSecret() || key.type() == KeyType.ALERT_RECEIVERS || key.type() == KeyType.PROXIES
                    ? "a value (not shown)"
                    : truncate(entry.value().toString());
        }
    }

    private static String truncate(String text) {
        return text.length() <= MAX_EXCERPT_LENGTH ? text : text.substring(0, MAX_EXCERPT_LENGTH) + "…";
    }
}
