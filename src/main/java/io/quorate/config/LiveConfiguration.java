package io.quorate.config;

import io.quorate.base.tls.PassphrasePrompt;
import io.quorate.config.Finding.Severity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The configuration of a running process, which can be reloaded. Components fetch their settings at each use instead of
 * keeping them, so a reloaded value applies from the next use on. Thread-safe.
 */
public final class LiveConfiguration {

    private final Supplier<LoadResult> fileLoader;
    private final List<DerivedValue<?>> derivedValues = new ArrayList<>();
    private final List<Runnable> listeners = new ArrayList<>();
    private final Overlays overlays;
    private volatile Configuration current;
    private volatile boolean areFilesRejected;
    private volatile boolean areFilesUnusable;

    /**
     * @param initialConfiguration the configuration loaded at start-up
     * @param fileLoader loads the files again
     * @param environment is used for the extra files that a reload request names
     */
    public LiveConfiguration(
            Configuration initialConfiguration, Supplier<LoadResult> fileLoader, ConfigEnvironment environment) {
        this.current = initialConfiguration;
        this.fileLoader = fileLoader;
        this.overlays = new Overlays(new ConfigurationLoader(environment), initialConfiguration);
    }

    /** A configuration that has no files and never changes. */
    public static LiveConfiguration fixed(Configuration configuration, ConfigEnvironment environment) {
        return new LiveConfiguration(
                configuration, () -> new LoadResult(Optional.of(configuration), List.of(), List.of()), environment);
    }

    /** The configuration in effect. Keys that need a restart keep their start-up values. */
    public Configuration current() {
        return current;
    }

    /**
     * Returns a supplier of a value that is derived from the configuration, such as a component's settings. The value
     * is derived again at each reload, and if that fails, the reload is refused.
     *
     * @param mapping may throw an {@link IllegalArgumentException} with a message for the operator; if it does so
     *     for the current configuration, this method propagates the exception
     */
    public synchronized <T> Supplier<T> derive(Function<Configuration, T> mapping) {
        DerivedValue<T> derivedValue = new DerivedValue<>(mapping, mapping.apply(current));
        derivedValues.add(derivedValue);
        return derivedValue;
    }

    /** Calls the listener after each accepted reload, on the thread that requested the reload. */
    public synchronized void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Reads the files again and applies every change that needs no restart. Applies nothing if the files have an error.
     *
     * @param overlay a further file to apply over the regular ones
     */
    public synchronized Reconfiguration reload(Optional<String> overlay) {
        LoadResult regularResult = fileLoader.get();
        Reconfiguration result = apply(regularResult, overlay);
        // A fault in the overlay alone says nothing about the files that the next start reads.
        if (overlay.isEmpty()
                || result instanceof Reconfiguration.Accepted
                || regularResult.configuration().isEmpty()) {
            areFilesRejected = result instanceof Reconfiguration.Refused;
            areFilesUnusable &= areFilesRejected;
        }
        return result;
    }

    /** Reads the files as a starting node would, including the secrets and certificates that they name. Applies nothing. */
    public synchronized void checkFiles() {
        areFilesUnusable = fileLoader
                .get()
                .configuration()
                .map(onDisk -> TlsFileChecks.of(onDisk, Path.of(""), PassphrasePrompt::cachedPassphrase).stream()
                        .anyMatch(Finding::isError))
                .orElse(true);
    }

    /** Whether the latest reload of the regular files was refused, or {@link #checkFiles} has found an error since. */
    public boolean areFilesRejected() {
        return areFilesRejected || areFilesUnusable;
    }

    private Reconfiguration apply(LoadResult regularResult, Optional<String> overlay) {
        Optional<SourceFile> newOverlay;
        try {
            newOverlay = overlay.map(name -> overlays.read(name, regularResult.files()));
        } catch (IllegalArgumentException e) {
            return refused(e);
        }
        Reconfiguration reconfiguration = Reconfiguration.of(current, overlays.apply(regularResult, newOverlay));
        if (!(reconfiguration instanceof Reconfiguration.Accepted accepted)) {
            return reconfiguration;
        }
        List<Runnable> updates = new ArrayList<>();
        try {
            derivedValues.forEach(derivedValue -> updates.add(derivedValue.prepare(accepted.next())));
        } catch (IllegalArgumentException e) {
            return refused(e);
        }
        overlays.retain(regularResult, newOverlay);
        current = accepted.next();
        // Update the derived values even if no key changed, because a credentials file or CA file that a key refers to
        // may have changed.
        updates.forEach(Runnable::run);
        listeners.forEach(Runnable::run);
        return reconfiguration;
    }

    private static Reconfiguration refused(IllegalArgumentException e) {
        return new Reconfiguration.Refused(List.of(
                new Finding(Severity.ERROR, Optional.empty(), Optional.empty(), String.valueOf(e.getMessage()))));
    }

    private static final class DerivedValue<T> implements Supplier<T> {

        private final Function<Configuration, T> mapping;
        private volatile T value;

        DerivedValue(Function<Configuration, T> mapping, T value) {
            this.mapping = mapping;
            this.value = value;
        }

        @Override
        public T get() {
            return value;
        }

        Runnable prepare(Configuration next) {
            T newValue = mapping.apply(next);
            return () -> value = newValue;
        }
    }
}
