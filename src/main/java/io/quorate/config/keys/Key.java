package io.quorate.config.keys;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One key of the configuration file.
 *
 * @param name as spelled in the file; unique when compared case-sensitively
 * @param type the kind of value
 * @param defaultValue the value if no file sets the key, of the Java type named by {@link KeyType}
 * @param derivedDefault replaces {@code defaultValue} if the default depends on other keys
 * @param policyName the name under which a cluster's policy overrides the key; empty if no policy can override it
 * @param origin the program that introduced the key
 * @param status whether Quorate implements the key
 * @param reload when a change takes effect
 * @param unit the unit of a duration; empty for other values
 * @param min the smallest number allowed
 * @param max the largest number allowed
 * @param allowedWords the words allowed, for {@link KeyType#WORD}
 * @param fallbackWord replaces an unknown word, with a warning; empty if unknown words are errors
 * @param description the key's meaning, in one or two sentences
 */
public record Key<T>(
        String name,
        KeyType type,
        T defaultValue,
        Optional<DerivedDefault<T>> derivedDefault,
        Optional<String> policyName,
        Origin origin,
        Status status,
        Reload reload,
        Optional<ChronoUnit> unit,
        int min,
        int max,
        List<String> allowedWords,
        Optional<String> fallbackWord,
        String description) {

    public Key {
        allowedWords = List.copyOf(allowedWords);
    }

    /**
     * The default where a condition on other keys holds.
     *
     * @param condition completes the value in the manual, as in "3 if lossless"
     */
    public record DerivedDefault<T>(T value, String condition, Predicate<Values> applies) {}

    /** The value that this key has beside the given values, unless the user states one. */
    public T defaultIn(Values values) {
        return derivedDefault.isPresent() && derivedDefault.get().applies().test(values)
                ? derivedDefault.get().value()
                : defaultValue;
    }

    /** Whether the value must never be shown. */
    public boolean isSecret() {
        return type == KeyType.SECRET;
    }

    /** The name of the key that this key is an alias of; empty if it is not an alias. */
    public Optional<String> aliasTarget() {
        return status instanceof Status.Alias alias ? Optional.of(alias.target()) : Optional.empty();
    }

    /**
     * Whether the key has the status {@code Implemented} or {@code Unsupported}. False for an alias, and for an
     * obsolete key that will never have an effect.
     */
    public boolean isNeitherAliasNorObsolete() {
        return status instanceof Status.Implemented || status instanceof Status.Unsupported;
    }

    /** Whether the key has an effect in this version. */
    public boolean isImplemented() {
        return status instanceof Status.Implemented;
    }

    /** Describes a valid value. An error message puts this text after the word "expected". */
    public String describeExpectedValue() {
        return switch (type) {
            case FLAG -> "true or false";
            case INTEGER -> "a whole number " + describeRange();
            case NUMBER -> "a number " + describeRange();
            case TEXT -> "a string in double quotes";
            case SECRET -> "a string in double quotes (not shown)";
            case WORD ->
                "one of " + allowedWords.stream().map(word -> '"' + word + '"').collect(Collectors.joining(", "));
            case PATTERN -> "a regular expression in double quotes";
            case TEXTS -> "a list of strings, such as [\"a\", \"b\"]";
            case COMMANDS ->
                "a list of shell commands, such as [\"echo {failureType}\"], or of objects with \"command\" or \"url\"";
            case PATTERNS -> "a list of regular expressions, such as [\"^test-\"]";
            case HOST_PATTERNS -> "a list of IP addresses or regular expressions on host:port, such as [\"^test-\"]";
            case CLUSTER_FILTERS ->
                "a list of cluster names, alias=NAME, alias~=EXPRESSION, regular expressions, or \"*\"";
            case MAPPING -> "an object of strings, such as {\"a\": \"b\"}";
            case ALERT_RECEIVERS ->
                "an object that maps names to receivers, such as {\"chat\": {\"type\": \"slack\", \"url\": \"...\"}}";
            case PROXIES ->
                "an object that maps names to proxies, such as {\"lb1\": {\"type\": \"haproxy\", \"clusters\": [\"shop\"], \"address\": \"lb1:9999\"}}";
            case HOOK_SETS ->
                "an object that maps names to hook sets, such as {\"billing\": {\"PostFailoverProcesses\": [\"echo done\"]}}";
        };
    }

    /** The bounds of a number, in words. */
    public String describeRange() {
        return max == Integer.MAX_VALUE ? "of " + min + " or more" : "from " + min + " to " + max;
    }

    @Override
    public String toString() {
        return name;
    }
}
