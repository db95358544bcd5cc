package io.quorate.hooks;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Replaces secrets with {@code ***} in text for logs and timelines. The secrets are those of the configuration, and the
 * values of environment variables whose names suggest a secret. Values shorter than {@value #MIN_LENGTH} characters are
 * not replaced, because they would match unrelated text.
 */
final class Redaction {

    static final int MIN_LENGTH = 6;

    private static final List<String> SECRET_KEYWORDS =
            List.of("PASSWORD", "PASSWD", "SECRET", "TOKEN", "CREDENTIAL", "APIKEY");

    private final List<String> secrets;

    private Redaction(Collection<String> secrets) {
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
        // Also redact each word separately, such as the token in "Bearer <token>".
        secrets.stream()
                .flatMap(secret -> Stream.concat(Stream.of(secret), Stream.of(secret.split("\\s+"))))
                .forEach(allSecrets::add);
        allSecrets.removeIf(secret -> secret.length() < MIN_LENGTH);
        return new Redaction(allSecrets);
    }

    private static boolean looksSecret(String name) {
        String normalizedName = name.toUpperCase(Locale.ROOT).replace("_", "");
        return SECRET_KEYWORDS.stream().anyMatch(normalizedName::contains);
    }

    String redact(String text) {
        String result = text;
        for (String secret : secrets) {
            result = result.replace(secret, "***");
        }
        return result;
    }
}
