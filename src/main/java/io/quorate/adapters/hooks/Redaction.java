package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookDefinition;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces secrets with {@code ***} in text for logs and timelines. The secrets are those of the configuration, and the
 * values of environment variables whose names suggest a secret. A value shorter than {@value #MIN_LENGTH} characters
 * would match unrelated text, so it is replaced only if it is a configured secret and stands as a whole word.
 */
final class Redaction {

    private static final int MIN_LENGTH = HookDefinition.MIN_SECRET_LENGTH;

    private static final String MASK = "***";

    /** Captures the path and the query. */
    private static final Pattern URL = Pattern.compile("https?://[^/?]+([/?].*)", Pattern.CASE_INSENSITIVE);

    private static final List<String> SECRET_KEYWORDS =
            List.of("PASSWORD", "PASSWD", "SECRET", "TOKEN", "CREDENTIAL", "APIKEY");

    private final List<String> secrets;

    private final List<Pattern> shortSecrets;

    private Redaction(Collection<String> secrets, List<Pattern> shortSecrets) {
        this.shortSecrets = shortSecrets;
        // Longest first, because one secret may be a prefix of another.
        this.secrets = secrets.stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    /**
     * Collects the secrets to redact.
     *
     * @param secretVariables the names of further environment variables that hold secrets
     */
    static Redaction of(Collection<String> secrets, Map<String, String> environment, Set<String> secretVariables) {
        Set<String> allSecrets = new TreeSet<>();
        environment.forEach((name, value) -> {
            if (secretVariables.contains(name) || looksSecret(name)) {
                allSecrets.add(value);
            }
        });
        secrets.stream().flatMap(Redaction::withParts).forEach(allSecrets::add);
        allSecrets.removeIf(secret -> secret.length() < MIN_LENGTH);
        return new Redaction(
                allSecrets.stream()
                        .flatMap(Redaction::withQuotedForms)
                        .distinct()
                        .toList(),
                secrets.stream()
                        .filter(secret -> !secret.isBlank() && secret.length() < MIN_LENGTH)
                        .flatMap(Redaction::withQuotedForms)
                        .distinct()
                        .map(Redaction::asWholeWord)
                        .toList());
    }

    /** The secret, its words, such as the token in "Bearer TOKEN", and a URL's path, which HTTP clients print alone. */
    private static Stream<String> withParts(String secret) {
        Matcher url = URL.matcher(secret);
        return Stream.concat(
                url.matches() ? Stream.of(secret, url.group(1)) : Stream.of(secret), Stream.of(secret.split("\\s+")));
    }

    /** The secret as it is, and as it appears in the output of {@code set -x}, in a JSON string and in a URL. */
    private static Stream<String> withQuotedForms(String secret) {
        return Stream.of(
                secret,
                secret.replace("'", "'\\''"),
                secret.replace("\\", "\\\\").replace("\"", "\\\""),
                URLEncoder.encode(secret, StandardCharsets.UTF_8));
    }

    /** Also matches after {@code -p}, because MySQL's clients take the password without a space. */
    private static Pattern asWholeWord(String secret) {
        return Pattern.compile("(?:(?<!\\p{Alnum})|(?<=-p))" + Pattern.quote(secret) + "(?!\\p{Alnum})");
    }

    private static boolean looksSecret(String name) {
        String normalizedName = name.toUpperCase(Locale.ROOT).replace("_", "");
        return SECRET_KEYWORDS.stream().anyMatch(normalizedName::contains);
    }

    String redact(String text) {
        String result = text;
        for (String secret : secrets) {
            result = result.replace(secret, MASK);
        }
        for (Pattern secret : shortSecrets) {
            result = secret.matcher(result).replaceAll(MASK);
        }
        return result.startsWith(OutputTail.CUT_MARKER) ? redactCutSecret(result) : result;
    }

    /** The limit on a hook's output can cut off the start of a secret, and leave its end at the start of the text. */
    private String redactCutSecret(String text) {
        int start = OutputTail.CUT_MARKER.length();
        int longestEnd = 0;
        for (String secret : secrets) {
            for (int length = secret.length() - 1; length > longestEnd; length--) {
                if (text.regionMatches(start, secret, secret.length() - length, length)) {
                    longestEnd = length;
                }
            }
        }
        return longestEnd == 0 ? text : OutputTail.CUT_MARKER + MASK + text.substring(start + longestEnd);
    }
}
