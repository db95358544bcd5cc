package io.quorate.control.diagnose.policy;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.RetiredWords;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.config.keys.Values;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.model.Verdict;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Derives each cluster's policy from the node's configuration and the cluster's overrides. Thread-safe. */
public final class ConfiguredPolicy {

    public static final ConfiguredPolicy DEFAULT = new ConfiguredPolicy(Values.DEFAULTS, Set.of(), "quorate");

    private static final int CACHE_LIMIT = 4096;

    private final Values values;
    private final Set<String> explicitKeys;
    private final String downtimeOwner;
    private final ClusterPolicy basePolicy;

    /**
     * Policies by cluster overrides. Cached because every probe asks for a policy, and deriving a policy compiles
     * regular expressions.
     */
    private final Map<Map<String, String>, ClusterPolicy> cache = new ConcurrentHashMap<>();

    /**
     * Derives the base policy, which applies to every cluster that has no overrides.
     *
     * @param explicitKeys the names of the keys that a configuration file sets
     * @param downtimeOwner the owner of the downtime given to lost servers
     */
    public ConfiguredPolicy(Values values, Set<String> explicitKeys, String downtimeOwner) {
        this.values = values;
        this.explicitKeys = Set.copyOf(explicitKeys);
        this.downtimeOwner = downtimeOwner;
        this.basePolicy = derive(Map.of());
    }

    /** The node's configuration, without any cluster's overrides. */
    public Values configuration() {
        return values;
    }

    /** Where the value of a setting comes from. */
    public enum Source {
        CLUSTER,
        CONFIGURATION,
        DEFAULT
    }

    /**
     * The policy of a cluster with the given overrides. Unknown settings and values are ignored, because a node with a
     * newer version may have stored them.
     *
     * @param settings the cluster's overrides, by {@link Setting#label()}
     */
    public ClusterPolicy forCluster(Map<String, String> settings) {
        if (cache.size() > CACHE_LIMIT) {
            cache.clear();
        }
        return settings.isEmpty() ? basePolicy : cache.computeIfAbsent(Map.copyOf(settings), this::derive);
    }

    private ClusterPolicy derive(Map<String, String> settings) {
        Map<String, Object> overriddenValues = new HashMap<>();
        Map<String, String> settingLabelsByKey = new HashMap<>();
        settings.forEach((label, text) -> Setting.byLabel(label)
                .flatMap(setting -> setting.parse(Setting.currentText(label, text)))
                .orElse(Map.of())
                .forEach((key, value) -> {
                    overriddenValues.put(key.name(), value);
                    settingLabelsByKey.put(key.name(), label);
                }));
        if (DurabilityKeys.policyIn(new Overlay(values, explicitKeys, overriddenValues, Map.of()))
                .isManaged()) {
            // The reconciler chooses the acknowledging replicas, and a semi-sync recovery would undo its choice.
            for (Key<Boolean> key : List.of(
                    RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS, RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER)) {
                overriddenValues.put(key.name(), false);
            }
        }
        Values merged = new Overlay(values, explicitKeys, overriddenValues, Map.copyOf(settingLabelsByKey));
        return new ClusterPolicy(
                RecoveryPolicy.of(merged, downtimeOwner),
                AnalysisSettings.of(merged),
                settings.getOrDefault(Setting.HOOK_SET.label(), ""),
                settings.getOrDefault(Setting.CREDENTIAL_SET.label(), ""),
                merged);
    }

    /**
     * The configuration values with a cluster's overrides applied.
     *
     * @param overriddenValues the cluster's values, by configuration key
     * @param overrides maps each overridden configuration key to the label of the setting that overrides it
     */
    private record Overlay(
            Values base, Set<String> explicitKeys, Map<String, Object> overriddenValues, Map<String, String> overrides)
            implements Values {

        @Override
        @SuppressWarnings("unchecked") // Setting.parse returns values of each key's type
        public <T> T get(Key<T> key) {
            T value = (T) overriddenValues.get(key.name());
            if (value != null) {
                return value;
            }
            // The overrides can change a derived default.
            return key.derivedDefault().isPresent() && !isSetByUser(key) ? key.defaultIn(this) : base.get(key);
        }

        @Override
        public boolean isSetByUser(Key<?> key) {
            return explicitKeys.contains(key.name()) || overrides.containsKey(key.name());
        }
    }

    public Source source(Setting setting, Map<String, String> settings) {
        if (settings.containsKey(setting.label())) {
            return Source.CLUSTER;
        }
        return keys(setting).stream().anyMatch(explicitKeys::contains) ? Source.CONFIGURATION : Source.DEFAULT;
    }

    /** The configuration keys that a setting overrides. Keys that a configuration file sets come first. */
    public List<String> keys(Setting setting) {
        return setting.keys().stream()
                .map(Key::name)
                .sorted(Comparator.comparing(key -> !explicitKeys.contains(key)))
                .toList();
    }

    /** Whether a cluster may have this override. */
    public Verdict checkOverride(String label, String value) {
        Optional<Setting> setting = Setting.byLabel(label);
        if (setting.isEmpty()) {
            return Verdict.refused("there is no setting '" + label + "'; the valid settings are "
                    + Setting.ALL.stream().map(Setting::label).collect(Collectors.joining(", ")));
        }
        String messagePrefix = "'" + label + "' is '" + value + "'";
        Key<?> key = setting.get().keys().get(0);
        if (values.get(key) instanceof Map<?, ?> namedSets && !namedSets.containsKey(value)) {
            String names =
                    namedSets.keySet().stream().map(String::valueOf).sorted().collect(Collectors.joining(", "));
            return Verdict.refused(messagePrefix + "; " + key + " in the configuration of this node defines "
                    + (names.isEmpty() ? "no set" : names));
        }
        if (setting.get().parse(value).isEmpty()) {
            return Verdict.refused(messagePrefix
                    + RetiredWords.advice(key, value)
                            .orElse("; expected " + setting.get().expectation()));
        }
        boolean limitsLag =
                key.equals(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES) && Integer.parseInt(value) > 0;
        if (key.equals(RecoveryKeys.REPLACE_PRIMARY_THAT_CANNOT_WRITE)
                && Boolean.parseBoolean(value)
                && forCluster(Map.of(label, value)).values().get(TopologyKeys.WRITE_PROBE_SECONDS) == 0) {
            return Verdict.refused(
                    messagePrefix + ", but WriteProbeSeconds is 0 in the configuration of this node. Without"
                            + " the write probe, nothing can prove that a primary cannot write");
        }
        return limitsLag && values.get(ClassificationKeys.REPLICATION_LAG_QUERY).isEmpty()
                ? Verdict.refused(
                        messagePrefix + ", but ReplicationLagQuery is empty in the configuration of this node. Without"
                                + " it, lag is unknown once the source is dead, and no replica would be promoted")
                : Verdict.allowed();
    }
}
