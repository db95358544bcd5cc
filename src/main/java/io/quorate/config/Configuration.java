package io.quorate.config;

import io.quorate.hooks.HookForm;
import io.quorate.hooks.HookPoint;
import io.quorate.model.UserPattern;
import io.quorate.settings.Catalogue;
import io.quorate.settings.HookKeys;
import io.quorate.settings.Key;
import io.quorate.settings.Values;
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
    private final Map<String, Place> places;
    private final Set<String> secretVariables;

    private Configuration(Map<String, Object> values, Map<String, Place> places, Set<String> secretVariables) {
        this.values = Collections.unmodifiableMap(values);
        this.places = Collections.unmodifiableMap(places);
        this.secretVariables = Set.copyOf(secretVariables);
    }

    /** The defaults, before normalization. */
    static Configuration defaults() {
        return new Configuration(Map.of(), Map.of(), Set.of());
    }

    /** The same with one value changed; the key counts as given in a file if it did before. */
    public <T> Configuration with(Key<T> key, T value) {
        Map<String, Object> changed = new LinkedHashMap<>(values);
        changed.put(key.name(), value);
        return new Configuration(changed, places, secretVariables);
    }

    /** The same with these values, as given in files, over what is here. */
    Configuration withGiven(Map<String, Object> added, Map<String, Place> addedPlaces) {

        Map<String, Object> changed = new LinkedHashMap<>(values);
        changed.putAll(added);
        Map<String, Place> given = new TreeMap<>(places);
        given.putAll(addedPlaces);
        return new Configuration(changed, given, secretVariables);
    }

    /** The same with one value as given in a file. */
    <T> Configuration withGiven(Key<T> key, T value, Place place) {
        return withGiven(Map.of(key.name(), value), Map.of(key.name(), place));
    }

    Configuration withSecretVariables(Set<String> names) {
        return new Configuration(values, places, names);
    }

    /** The variables of the environment that secrets were read from; programs started from here need not see them. */
    public Set<String> secretVariables() {
        return secretVariables;
    }

    @Override
    @SuppressWarnings("unchecked") // ValueReader stores values of the key's type
    public <T> T get(Key<T> key) {
        return (T) values.getOrDefault(key.name(), key.initial());
    }

    /** Commands and webhooks, in the order of the file. */
    @SuppressWarnings("unchecked") // the catalogue guarantees that COMMANDS holds List<HookForm>
    public List<HookForm> hooks(HookPoint point) {
        return (List<HookForm>) get(Catalogue.get(point.key()));
    }

    /** By name of the set, in the order of the file. */
    @SuppressWarnings("unchecked") // the catalogue guarantees what HOOK_SETS holds
    public Map<String, Map<HookPoint, List<HookForm>>> hookSets() {
        return (Map<String, Map<HookPoint, List<HookForm>>>) get(HookKeys.HOOK_SETS);
    }

    /** The pairs of a mapping whose left sides are regular expressions, in the order of the file. */
    public Map<UserPattern, String> patternMapping(Key<Map<String, String>> key) {
        Map<UserPattern, String> compiled = new LinkedHashMap<>();
        get(key).forEach((expression, text) -> compiled.put(UserPattern.compileGo(expression), text));
        return Collections.unmodifiableMap(compiled);
    }

    /** Whether a file gives this key, under this or an old name, even if with the default value. */
    public boolean isGiven(Key<?> key) {
        return places.containsKey(key.name());
    }

    /** Where it is given; empty for a default. */
    public Optional<Place> place(Key<?> key) {
        return Optional.ofNullable(places.get(key.name()));
    }

    /** The names of the keys given in files, in alphabetical order. */
    public Set<String> given() {
        return places.keySet();
    }

    /** The names of the given keys; no values. */
    @Override
    public String toString() {
        return "Configuration" + given();
    }
}
