package io.quorate.adapters.hooks;

import io.quorate.base.text.Suggestion;
import io.quorate.config.Checks;
import io.quorate.config.Configuration;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.HookKeys;
import io.quorate.config.keys.Key;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds misspelled placeholders in hooks, so that they are not first noticed during a failover. Braces have other uses
 * in shell commands, so a word in braces is an error only if it closely resembles a placeholder. For webhooks, this
 * class also reports headers that are sent without TLS, and unreadable CA files.
 */
public final class HookChecks {

    private static final List<String> PLACEHOLDERS = Arrays.stream(Placeholder.values())
            .flatMap(placeholder -> placeholder.names().stream())
            .toList();
    private static final Pattern WORD_IN_BRACES = Pattern.compile("(?<!\\$)\\{([A-Za-z_]+)}");
    private static final String HOOK_KEY_WITHOUT_PLACEHOLDER_SUPPORT = "PostTakeMasterProcesses";
    private static final int MAX_EDIT_DISTANCE = 2;

    private HookChecks() {}

    public static void check(Configuration config, Checks checks) {
        for (HookPoint point : HookPoint.values()) {
            check(point, config.hooks(point), new Reporter(checks, Catalogue.get(point.key()), ""));
        }
        config.hookSets().forEach((name, set) -> {
            Reporter reporter = new Reporter(checks, HookKeys.HOOK_SETS, "HookSets, in \"" + name + "\": ");
            set.forEach((point, definitions) -> check(point, definitions, reporter));
        });
    }

    /**
     * Reports findings for one list of hooks, either at the top level of the configuration or in {@code HookSets}. The
     * prefix names only the hook set, so each message must include the list's configuration key.
     */
    private record Reporter(Checks checks, Key<?> key, String prefix) {

        void error(String message) {
            checks.error(key, prefix + message);
        }

        void warn(String message) {
            checks.warn(key, prefix + message);
        }
    }

    private static void check(HookPoint point, List<HookDefinition> definitions, Reporter reporter) {
        boolean isValid = true;
        for (int i = 0; i < definitions.size(); i++) {
            isValid &= definitions.get(i) instanceof HookDefinition.Command command
                    ? check(point, command.text(), reporter)
                    : check(point, i + 1, (HookDefinition.Webhook) definitions.get(i), reporter);
        }
        if (isValid) {
            settingsWarnings(point, definitions).forEach(reporter::warn);
        }
    }

    /**
     * Returns the warnings that {@code HookSettings} reports for the list. The configured shell is not checked, because
     * the host that runs the hooks may have different shells installed. No certificates are read.
     */
    private static List<String> settingsWarnings(HookPoint point, List<HookDefinition> definitions) {
        List<HookDefinition> definitionsWithoutCaFiles =
                definitions.stream().map(HookChecks::withoutCaFile).toList();
        HookSettings settings = HookSettings.ofDefinitions(
                Map.of(point, definitionsWithoutCaFiles),
                "sh",
                Duration.ofSeconds(1),
                new HookSettings.ConfiguredSecrets(Set.of(), List.of()),
                file -> {
                    throw new IllegalStateException("Internal error: the hook check must not read the CA file " + file);
                });
        return settings.warnings().stream()
                .filter(finding -> finding.startsWith(point.key()))
                .toList();
    }

    private static HookDefinition withoutCaFile(HookDefinition definition) {
        return definition instanceof HookDefinition.Webhook webhook
                ? new HookDefinition.Webhook(webhook.uri(), webhook.headers(), Optional.empty(), webhook.options())
                : definition;
    }

    private static boolean check(HookPoint point, int position, HookDefinition.Webhook webhook, Reporter reporter) {
        String key = point.key();
        if (!webhook.headers().isEmpty()
                && "http".equalsIgnoreCase(webhook.uri().getScheme())) {
            reporter.warn(key + " hook " + position
                    + ": its headers are sent without encryption; use https:// if any header is secret");
        }
        Optional<Path> unreadableCaFile = webhook.caFile().filter(file -> !Files.isReadable(file));
        unreadableCaFile.ifPresent(
                file -> reporter.error(key + " hook " + position + ": the \"caFile\" " + file + " cannot be read"));
        return unreadableCaFile.isEmpty();
    }

    private static boolean check(HookPoint point, String command, Reporter reporter) {
        String key = point.key();
        if (command.isBlank()) {
            reporter.error(key + " has an empty command; remove it");
            return false;
        }
        boolean isValid = true;
        for (MatchResult match : WORD_IN_BRACES.matcher(command).results().toList()) {
            String word = match.group(1);
            boolean isKnownPlaceholder = PLACEHOLDERS.contains(word);
            if (isKnownPlaceholder && key.equals(HOOK_KEY_WITHOUT_PLACEHOLDER_SUPPORT)) {
                reporter.warn(key + " does not support placeholders, so {" + word
                        + "} is not expanded; use $1 (the promoted server) and $2 (the demoted server)");
            }
            Optional<String> suggestion =
                    isKnownPlaceholder ? Optional.empty() : Suggestion.nearest(word, PLACEHOLDERS, MAX_EDIT_DISTANCE);
            suggestion.ifPresent(similarName -> reporter.error(
                    key + " has the unknown placeholder {" + word + "}; did you mean {" + similarName + "}?"));
            isValid &= suggestion.isEmpty();
        }
        return isValid;
    }
}
