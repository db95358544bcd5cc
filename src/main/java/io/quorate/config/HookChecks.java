package io.quorate.config;

import io.quorate.hooks.HookForm;
import io.quorate.hooks.HookPoint;
import io.quorate.hooks.HookSettings;
import io.quorate.hooks.Placeholder;
import io.quorate.settings.Catalogue;
import io.quorate.settings.HookKeys;
import io.quorate.settings.Key;
import io.quorate.text.Suggestion;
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
 * Finds misspelled placeholders in hooks, before a failover does. Braces mean other things to a shell and to the
 * programs in it, so only a word that is nearly a placeholder is refused. Of webhooks, that a secret would cross the
 * network for all to see, and files of authorities that are not there.
 */
final class HookChecks {

    private static final List<String> PLACEHOLDERS = Arrays.stream(Placeholder.values())
            .flatMap(placeholder -> placeholder.names().stream())
            .toList();
    private static final Pattern BRACES = Pattern.compile("(?<!\\$)\\{([A-Za-z_]+)}");
    private static final String WITHOUT_PLACEHOLDERS = "PostTakeMasterProcesses";
    private static final int NEAR = 2;

    private HookChecks() {}

    static void check(Configuration c, Checks checks) {
        for (HookPoint point : HookPoint.values()) {
            check(point, c.hooks(point), new Where(checks, Catalogue.get(point.key()), ""));
        }
        c.hookSets().forEach((name, set) -> {
            Where where = new Where(checks, HookKeys.HOOK_SETS, "HookSets, in \"" + name + "\": ");
            set.forEach((point, forms) -> check(point, forms, where));
        });
    }

    /** Where a list stands: by itself or in a set. Sentences name the list. */
    private record Where(Checks checks, Key<?> key, String prefix) {

        void refuse(String sentence) {
            checks.refuse(key, prefix + sentence);
        }

        void warn(String sentence) {
            checks.warn(key, prefix + sentence);
        }
    }

    private static void check(HookPoint point, List<HookForm> forms, Where where) {
        boolean isSound = true;
        for (int i = 0; i < forms.size(); i++) {
            isSound &= forms.get(i) instanceof HookForm.Command command
                    ? check(point, command.text(), where)
                    : check(point, i + 1, (HookForm.Webhook) forms.get(i), where);
        }
        if (isSound) {
            findings(point, forms).forEach(where::warn);
        }
    }

    /** Without the shell, which may be another one where the hooks will run, and without reading certificates. */
    private static List<String> findings(HookPoint point, List<HookForm> forms) {
        List<HookForm> plain =
                forms.stream().map(HookChecks::withoutAuthorities).toList();
        HookSettings settings = HookSettings.ofForms(
                Map.of(point, plain),
                "sh",
                Duration.ofSeconds(1),
                new HookSettings.Confidential(Set.of(), List.of()),
                file -> {
                    throw new IllegalStateException("not read: " + file);
                });
        return settings.findings().stream()
                .filter(finding -> finding.startsWith(point.key()))
                .toList();
    }

    private static HookForm withoutAuthorities(HookForm form) {
        return form instanceof HookForm.Webhook webhook
                ? new HookForm.Webhook(webhook.uri(), webhook.headers(), Optional.empty(), webhook.terms())
                : form;
    }

    private static boolean check(HookPoint point, int position, HookForm.Webhook webhook, Where where) {
        String key = point.key();
        if (!webhook.headers().isEmpty()
                && "http".equalsIgnoreCase(webhook.uri().getScheme())) {
            where.warn(key + " hook " + position + ": its headers are sent without encryption; use https:// if one is"
                    + " secret");
        }
        Optional<Path> missing = webhook.authorities().filter(file -> !Files.isReadable(file));
        missing.ifPresent(
                file -> where.refuse(key + " hook " + position + ": the \"caFile\" " + file + " cannot be read"));
        return missing.isEmpty();
    }

    private static boolean check(HookPoint point, String command, Where where) {
        String key = point.key();
        if (command.isBlank()) {
            where.refuse(key + " has an empty command; remove it");
            return false;
        }
        boolean isSound = true;
        for (MatchResult found : BRACES.matcher(command).results().toList()) {
            String word = found.group(1);
            boolean known = PLACEHOLDERS.contains(word);
            if (known && key.equals(WITHOUT_PLACEHOLDERS)) {
                where.warn(key + " has no placeholders, so {" + word
                        + "} is not expanded; use $1 (promoted) and $2 (demoted)");
            }
            Optional<String> meant = known ? Optional.empty() : Suggestion.nearest(word, PLACEHOLDERS, NEAR);
            meant.ifPresent(near ->
                    where.refuse(key + " has the unknown placeholder {" + word + "}; did you mean {" + near + "}?"));
            isSound &= meant.isEmpty();
        }
        return isSound;
    }
}
