package io.quorate.app.migration;

/** The source of an import cannot be read. */
public final class SourceException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final boolean isTransient;

    SourceException(String source, String problem) {
        this(source, problem, false);
    }

    SourceException(String source, String problem, boolean isTransient) {
        super("cannot import from " + source + ": " + problem);
        this.isTransient = isTransient;
    }

    /** Whether another attempt may succeed without any repair. */
    boolean isTransient() {
        return isTransient;
    }
}
