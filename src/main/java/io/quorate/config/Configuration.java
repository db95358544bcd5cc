package io.quorate.config;

import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.HookKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.Values;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * All values of a configuration, defaults included, after normalization and checks. Immutable.
 */
public final class Configuration implements Values {

    private final Map<String, Object> values;
    private final Map<String, ConfigLocation> locations;
    private final Set<String> secretVariables;

    private Configuration(
            Map<String, Object> values, Map<String, ConfigLocation> locations, Set<String> secretVariables) {
        this.values = Collections.unmodifiableMap(values);
        this.locations = Collections.unmodifiableMap(locations);
        this.secretVariables = Set.copyOf(secretVariables);
    }

    /** The defaults, before normalization. */
    static Configuration defaults() {
        return new Configuration(Map.of(), Map.of(), Set.of());
    }

    /** Returns a copy with one value changed. The result of {@code isExplicitlySet} for the key stays the same. */
    public <T> Configuration with(Key<T> key, T value) {
        Map<String, Object> newValues = new LinkedHashMap<>(values);
        newValues.put(key.name(), value);
        return new Configuration(newValues, locations, secretVariables);
    }

    /** Returns a copy with these values, which are treated as explicitly set in a file. */
    Configuration withExplicit(Map<String, Object> addedValues, Map<String, ConfigLocation> addedLocations) {

        Map<String, Object> newValues = new LinkedHashMap<>(values);
        newValues.putAll(addedValues);
        Map<String, ConfigLocation> mergedLocations = new TreeMap<>(locations);
        mergedLocations.putAll(addedLocations);
        return new Configuration(newValues, mergedLocations, secretVariables);
    }

    /** Returns a copy with one value, which is treated as explicitly set in a file. */
    <T> Configuration withExplicit(Key<T> key, T value, ConfigLocation location) {
        return withExplicit(Map.of(key.name(), value), Map.of(key.name(), location));
    }

    Configuration withSecretVariables(Set<String> names) {
        return new Configuration(values, locations, names);
    }

    /**
     * The names of the environment variables that secrets were read from. These variables are removed from the
     * environment of hooks.
     */
    public Set<String> secretVariables() {
        return secretVariables;
    }

    @Override
    @SuppressWarnings("unchecked") // ValueReader stores values of the key's type
    public <T> T get(Key<T> key) {
        T value = (T) values.get(key.name());
        return value != null ? value : key.defaultIn(this);
    }

    @Override
    public boolean isSetByUser(Key<?> key) {
        return isExplicitlySet(key);
    }

    /** The commands and webhooks of one hook list, in the order of the file. */
    @SuppressWarnings("unchecked") // A key of the type COMMANDS always holds a List<HookDefinition>.
    public List<HookDefinition> hooks(HookPoint point) {
        return (List<HookDefinition>) get(Catalogue.get(point.key()));
    }

    /** The hook sets by name, in the order of the file. */
    @SuppressWarnings("unchecked") // The key HOOK_SETS always holds a map of this type.
    public Map<String, Map<HookPoint, List<HookDefinition>>> hookSets() {
        return (Map<String, Map<HookPoint, List<HookDefinition>>>) get(HookKeys.HOOK_SETS);
    }

    /** @param hookSet a cluster's hook set; empty for the top-level hooks */
    public boolean hasHooks(HookPoint point, String hookSet) {
        return !hookSets()
                .getOrDefault(hookSet, Map.of())
                .getOrDefault(point, hooks(point))
                .isEmpty();
    }

    /** Whether a file sets this key or an alias of it, even to the default value. */
    public boolean isExplicitlySet(Key<?> key) {
        return locations.containsKey(key.name());
    }

    /** The file and line that set the key; empty for a default. */
    public Optional<ConfigLocation> location(Key<?> key) {
        return Optional.ofNullable(locations.get(key.name()));
    }

    /** The names of the keys given in files, in alphabetical order. */
    public Set<String> explicitKeyNames() {
        return locations.keySet();
    }

    /** Lists only key names, since values may be secret. */
    @Override
    public String toString() {
        return "Configuration" + explicitKeyNames();
    }
}
