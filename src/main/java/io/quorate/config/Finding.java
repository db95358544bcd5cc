package io.quorate.config;

import java.util.Optional;

/**
 * An error, warning or note about a configuration. Never contains the value of a secret.
 *
 * @param location the file and line; empty if no file is involved, as with a default value
 * @param key the key concerned; empty for a whole file or several keys
 * @param message what was found and what was expected; understandable without the location and key
 */
public record Finding(Severity severity, Optional<ConfigLocation> location, Optional<String> key, String message) {

    public enum Severity {
        /** The configuration cannot be used. */
        ERROR,
        /** The configuration is usable, but probably does not do what was intended. */
        WARNING,
        /** For information only. */
        NOTE
    }

    public boolean isError() {
        return severity == Severity.ERROR;
    }

    /** Returns one line. For a syntax error, two more lines follow that show its position. */
    @Override
    public String toString() {
        String severityLabel = switch (severity) {
            case ERROR -> "error: ";
            case WARNING -> "warning: ";
            case NOTE -> "note: ";
        };
        return location.map(position -> position + ": ").orElse("") + severityLabel + message;
    }
}
