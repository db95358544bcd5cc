package io.quorate.config.keys;

import io.quorate.base.regex.UserPattern;
import io.quorate.model.ClusterFilter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A value for every key: a node's configuration, or that configuration with one cluster's overrides. Immutable. */
public interface Values {

    Values DEFAULTS = Key::defaultValue;

    <T> T get(Key<T> key);

    /** Maps the name of each overridden key to the policy setting that overrides it. */
    default Map<String, String> overrides() {
        return Map.of();
    }

    /** Whether the value is known to come from a configuration file or a cluster's policy, and not from the default. */
    default boolean isSetByUser(Key<?> key) {
        return false;
    }

    /** @throws IllegalArgumentException if the key has no unit of time */
    default Duration duration(Key<Integer> key) {
        return Duration.of(
                get(key), key.unit().orElseThrow(() -> new IllegalArgumentException(key + " is not a duration")));
    }

    /** Empty for 0. */
    default Optional<Duration> optionalDuration(Key<Integer> key) {
        return Optional.of(duration(key)).filter(value -> !value.isZero());
    }

    /** Empty for the empty string. */
    default Optional<String> optionalText(Key<String> key) {
        return Optional.of(get(key)).filter(text -> !text.isEmpty());
    }

    default Optional<UserPattern> pattern(Key<String> key) {
        return optionalText(key).map(UserPattern::compileGo);
    }

    default List<UserPattern> patterns(Key<List<String>> key) {
        if (overrides().containsKey(key.name())) {
            // Only patterns from configuration files follow orchestrator's (Go's) syntax. This value comes from a
            // cluster's policy.
            return get(key).stream().map(UserPattern::compile).toList();
        }
        return get(key).stream()
                .map(key.type() == KeyType.HOST_PATTERNS ? HostPattern::compile : UserPattern::compileGo)
                .toList();
    }

    default ClusterFilter clusterFilter(Key<List<String>> key) {
        return overrides().containsKey(key.name())
                ? ClusterFilter.ofOverride(!get(key).isEmpty())
                : ClusterFilter.of(get(key));
    }
}
