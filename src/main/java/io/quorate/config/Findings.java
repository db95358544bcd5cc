package io.quorate.config;

import io.quorate.config.Finding.Severity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Gathers findings while a configuration is read, so that all of them can be shown at once. */
final class Findings {

    private final List<Finding> findings = new ArrayList<>();
    private final Set<String> keysWithErrors = new HashSet<>();
    private final List<Path> files;

    /** @param files in reading order, which is also the order of the findings */
    Findings(List<Path> files) {
        this.files = List.copyOf(files);
    }

    void error(Optional<ConfigLocation> location, String key, String message) {
        keysWithErrors.add(key);
        add(Severity.ERROR, location, Optional.of(key), message);
    }

    void warning(Optional<ConfigLocation> location, String key, String message) {
        add(Severity.WARNING, location, Optional.of(key), message);
    }

    void note(Optional<ConfigLocation> location, String key, String message) {
        add(Severity.NOTE, location, Optional.of(key), message);
    }

    /** An error that makes the rest of a file unreadable. */
    void fileError(ConfigLocation location, String message) {
        add(Severity.ERROR, Optional.of(location), Optional.empty(), message);
    }

    /** Whether the key already has an error, so that rules on several keys can skip it. */
    boolean hasError(String key) {
        return keysWithErrors.contains(key);
    }

    boolean hasErrors() {
        return findings.stream().anyMatch(Finding::isError);
    }

    /** Sorted by file and line; findings without a file come last. */
    List<Finding> sorted() {
        return findings.stream()
                .sorted(Comparator.comparingInt(this::fileOrder).thenComparingInt(Findings::line))
                .toList();
    }

    private void add(Severity severity, Optional<ConfigLocation> location, Optional<String> key, String message) {
        Finding finding = new Finding(severity, location, key, message);
        if (!findings.contains(finding)) {
            findings.add(finding);
        }
    }

    private int fileOrder(Finding finding) {
        return finding.location()
                .map(location -> files.indexOf(location.file()))
                .orElse(Integer.MAX_VALUE);
    }

    private static int line(Finding finding) {
        return finding.location().map(ConfigLocation::line).orElse(0);
    }
}
