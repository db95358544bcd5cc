package io.quorate.client;

/** The severity of a finding, or of the worst of several findings. The constants are ordered from best to worst. */
public enum Severity {
    OK,
    INFO,
    /** The node sent no severity, or a severity that this version of the client does not know. */
    UNKNOWN,
    WARNING,
    CRITICAL;

    /** Parses the name that the API uses, such as {@code warning}. */
    public static Severity of(String apiName) {
        return switch (apiName) {
            case "ok" -> OK;
            case "info" -> INFO;
            case "warning" -> WARNING;
            case "critical" -> CRITICAL;
            default -> UNKNOWN;
        };
    }
}
