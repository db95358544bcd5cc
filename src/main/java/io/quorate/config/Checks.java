package io.quorate.config;

import io.quorate.config.keys.Key;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Runs the validation rules that go beyond the type of a single value. Each violation is a separate finding. */
public final class Checks {

    private static final List<BiConsumer<Configuration, Checks>> CHECK_GROUPS = List.of(
            DatabaseChecks::check,
            TimeChecks::check,
            RecoveryChecks::check,
            AddressChecks::check,
            NodeChecks::check,
            AlertChecks::check,
            HttpChecks::check,
            ProtectionChecks::check,
            PatternChecks::check);

    private final Configuration configuration;
    private final Findings findings;

    private Checks(Configuration configuration, Findings findings) {
        this.configuration = configuration;
        this.findings = findings;
    }

    static void check(Configuration configuration, FeatureRules features, Findings findings) {
        Checks checks = new Checks(configuration, findings);
        CHECK_GROUPS.forEach(group -> group.accept(configuration, checks));
        features.checks().forEach(group -> group.accept(configuration, checks));
    }

    /**
     * Reports an error, unless one of the keys already has an error.
     *
     * @param key the key to change
     * @param relatedKeys further keys that the message concerns
     */
    public void error(Key<?> key, String message, Key<?>... relatedKeys) {
        if (hasNoEarlierError(key, relatedKeys)) {
            findings.error(locationOf(key, relatedKeys), key.name(), message);
        }
    }

    /** Reports a warning, unless one of the keys already has an error. */
    public void warn(Key<?> key, String message, Key<?>... relatedKeys) {
        if (hasNoEarlierError(key, relatedKeys)) {
            findings.warning(locationOf(key, relatedKeys), key.name(), message);
        }
    }

    private boolean hasNoEarlierError(Key<?> key, Key<?>... relatedKeys) {
        return !findings.hasError(key.name())
                && Arrays.stream(relatedKeys).map(Key::name).noneMatch(findings::hasError);
    }

    /** The key's location or, if it has its default value, the location of the first related key that is set. */
    private Optional<ConfigLocation> locationOf(Key<?> key, Key<?>... relatedKeys) {
        return configuration
                .location(key)
                .or(() -> Arrays.stream(relatedKeys)
                        .map(configuration::location)
                        .flatMap(Optional::stream)
                        .findFirst());
    }
}
