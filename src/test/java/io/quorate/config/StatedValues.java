package io.quorate.config;

import io.quorate.config.keys.Key;
import java.nio.file.Path;

/** Sets values as a configuration file would. */
public final class StatedValues {

    private StatedValues() {}

    public static <T> Configuration with(Configuration configuration, Key<T> key, T value) {
        return configuration.withExplicit(key, value, ConfigLocation.of(Path.of("test.conf.json")));
    }
}
