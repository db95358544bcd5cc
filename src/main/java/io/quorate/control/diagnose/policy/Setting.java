package io.quorate.control.diagnose.policy;

import io.quorate.base.regex.UserPattern;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.DrillKeys;
import io.quorate.config.keys.HookKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.RetiredWords;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.control.act.recovery.plan.gate.RecoveryKindRule;
import io.quorate.model.jobs.DrillSchedule;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A per-cluster setting that overrides configuration keys. Most settings are generated from
 * {@link Key#policyName()}. This class lists the settings whose value must be converted, such as a boolean that
 * replaces a cluster filter. Values are stored as text, so that a node preserves values that only a newer version
 * understands.
 *
 * @param label the name in the API and in the replicated state; never changes
 * @param expectation describes the valid values; follows the word "expected" in an error message
 */
public record Setting(
        String label,
        String description,
        List<Key<?>> keys,
        String expectation,
        Function<String, Optional<Map<Key<?>, Object>>> parser,
        BiFunction<ClusterPolicy, Cluster, Object> getter) {

    private static final String FLAG_EXPECTATION = "true or false";

    public static final Setting NEVER_PROMOTE =
            hostPatternSetting("neverPromote", RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS);
    static final Setting HOOK_SET = mapEntrySelectorSetting(
            "hookSet",
            "The set of hooks for this cluster. If empty, the hooks at the top level of the" + " configuration apply.",
            HookKeys.HOOK_SETS,
            ClusterPolicy::hookSet);
    static final Setting CREDENTIAL_SET = mapEntrySelectorSetting(
            "credentialSet",
            "The account for this cluster's servers. If a server rejects this account," + " MySQLTopologyUser is used.",
            TopologyKeys.CREDENTIAL_SETS,
            ClusterPolicy::credentialSet);

    private static final List<Setting> CONVERTED_SETTINGS = List.of(
            clusterFilterSetting(
                    RecoveryKindRule.RECOVER_PRIMARY,
                    "Fail over a dead primary automatically.",
                    RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS),
            clusterFilterSetting(
                    RecoveryKindRule.RECOVER_INTERMEDIATE,
                    "Repoint the replicas of a dead intermediate source automatically.",
                    RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS),
            twoFlagSetting(
                    "semiSync",
                    "Which replicas acknowledge commits. With \"all\", every eligible replica does, and no"
                            + " recovery adjusts semi-sync. With \"enough\", Quorate enables semi-sync on more replicas"
                            + " when the primary is blocked. With \"exact\", Quorate enables it on exactly as many"
                            + " replicas as the primary waits for.",
                    List.of("all", "enough", "exact"),
                    RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER,
                    RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS),
            twoFlagSetting(
                    "relayLogs",
                    "What to do if the best candidate has unapplied relay logs. With \"wait\", the failover"
                            + " waits up to ten minutes. With \"refuse\", the failover is aborted. With \"wait-long\","
                            + " the failover waits up to a day.",
                    List.of("wait", "refuse", "wait-long"),
                    RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE,
                    RecoveryKeys.DELAY_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE),
            NEVER_PROMOTE,
            textSetting("drillSchedule", DrillKeys.SCHEDULE, DrillSchedule.SYNTAX, DrillSchedule::isValid),
            HOOK_SET,
            CREDENTIAL_SET);

    public static final List<Setting> ALL = Stream.concat(
                    CONVERTED_SETTINGS.stream(),
                    Catalogue.keys().stream()
                            .filter(key -> key.policyName().isPresent())
                            .map(Setting::of))
            .toList();

    /** A cluster's name and alias. A cluster filter can match either. */
    public record Cluster(String name, String alias) {}

    public static Optional<Setting> byLabel(String label) {
        return ALL.stream().filter(setting -> setting.label.equals(label)).findFirst();
    }

    /** A stored value, or its replacement if the setting no longer has that value. */
    public static String currentText(String label, String storedText) {
        return byLabel(label)
                .flatMap(setting -> RetiredWords.replacement(setting.keys.getFirst(), storedText))
                .orElse(storedText);
    }

    /** Whether the values are {@code true} and {@code false}. */
    public boolean isFlag() {
        return expectation.equals(FLAG_EXPECTATION);
    }

    /** The effective value, as text. */
    public String valueIn(ClusterPolicy policy, Cluster cluster) {
        return getter.apply(policy, cluster).toString();
    }

    /**
     * Converts the setting's text to the values of the configuration keys that it overrides; empty if the text is
     * invalid.
     */
    Optional<Map<Key<?>, Object>> parse(String text) {
        return parser.apply(text);
    }

    private static Setting of(Key<?> key) {
        return switch (key.type()) {
            case FLAG -> of(key, FLAG_EXPECTATION, Setting::parseFlag);
            case WORD ->
                of(
                        key,
                        describeChoices(key.allowedWords()),
                        text -> Optional.of(text).filter(key.allowedWords()::contains));
            case INTEGER ->
                of(
                        key,
                        "a whole number" + unitAndRange(key),
                        text -> Optional.of(text)
                                .filter(digits -> digits.matches("\\d{1,9}"))
                                .map(Integer::valueOf)
                                .filter(number -> number >= key.min() && number <= key.max()));
            default -> throw new IllegalStateException(key + " needs an entry in Setting.CONVERTED_SETTINGS");
        };
    }

    private static Setting of(Key<?> key, String expectation, Function<String, Optional<?>> parser) {
        String withoutMarkdown = key.description().replaceAll("\\[(.*?)]\\(.*?\\)|`", "$1");
        return new Setting(
                key.policyName().orElseThrow(),
                withoutMarkdown,
                List.of(key),
                expectation,
                text -> parser.apply(text).map(value -> Map.of(key, value)),
                (policy, cluster) -> policy.values().get(key));
    }

    private static String unitAndRange(Key<?> key) {
        return key.unit()
                        .map(unit -> " of " + unit.name().toLowerCase(Locale.ROOT))
                        .orElse("")
                + (key.min() > 0 || key.max() < Integer.MAX_VALUE ? " " + key.describeRange() : "");
    }

    private static String describeChoices(List<String> choices) {
        return choices.stream().collect(Collectors.joining("\", \"", "one of \"", "\""));
    }

    private static Optional<Boolean> parseFlag(String text) {
        return Optional.of(text).filter(List.of("true", "false")::contains).map(Boolean::valueOf);
    }

    private static Setting clusterFilterSetting(String label, String description, Key<List<String>> key) {
        return new Setting(
                label,
                description,
                List.of(key),
                FLAG_EXPECTATION,
                text -> parseFlag(text).map(isOn -> Map.of(key, isOn ? List.of("*") : List.of())),
                (policy, cluster) -> policy.values().clusterFilter(key).matches(cluster.name(), cluster.alias()));
    }

    /**
     * A setting that selects at most one of two flags.
     *
     * @param choices three values, meaning neither flag, the first flag and the second flag
     */
    private static Setting twoFlagSetting(
            String label, String description, List<String> choices, Key<Boolean> first, Key<Boolean> second) {
        return new Setting(
                label,
                description,
                List.of(first, second),
                describeChoices(choices),
                text -> Optional.of(choices.indexOf(text))
                        .filter(index -> index >= 0)
                        .map(index -> Map.of(first, index == 1, second, index == 2)),
                (policy, cluster) -> policy.values().get(second)
                        ? choices.get(2)
                        : choices.get(policy.values().get(first) ? 1 : 0));
    }

    private static Setting textSetting(String label, Key<String> key, String expectation, Predicate<String> isValid) {
        return new Setting(
                label,
                key.description(),
                List.of(key),
                expectation,
                text -> isValid.test(text) ? Optional.of(Map.of(key, text)) : Optional.empty(),
                (policy, cluster) -> policy.values().get(key));
    }

    private static Setting hostPatternSetting(String label, Key<List<String>> key) {
        return new Setting(
                label,
                key.description(),
                List.of(key),
                "a regular expression that matches any part of host:port",
                text -> {
                    try {
                        return Optional.of(
                                Map.of(key, List.of(UserPattern.compile(text).pattern())));
                    } catch (PatternSyntaxException e) {
                        return Optional.empty();
                    }
                },
                (policy, cluster) -> policy.values().patterns(key).stream()
                        .map(UserPattern::pattern)
                        .collect(Collectors.joining("|")));
    }

    /**
     * A setting whose value names an entry of a map-valued key, such as a hook set. The setting does not override the
     * key's own value.
     */
    private static Setting mapEntrySelectorSetting(
            String label, String description, Key<?> key, Function<ClusterPolicy, String> getter) {
        return new Setting(
                label,
                description,
                List.of(key),
                "the name of a configured set",
                text -> Optional.of(Map.of()),
                (policy, cluster) -> getter.apply(policy));
    }
}
