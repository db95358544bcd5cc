package io.quorate.config.keys;

/** How Quorate treats a key that it finds in a file. */
public sealed interface Status {

    /** The key does what its description says. */
    record Implemented() implements Status {}

    /** Belongs to a feature that Quorate lacks. A value other than the default causes a warning with the reason. */
    record Unsupported(String reason) implements Status {
        static final Unsupported AGENTS =
                new Unsupported("Quorate does not use orchestrator-agent; rebuild servers with the clone plugin.");
        static final Unsupported POSTGRESQL = new Unsupported("Quorate monitors only MySQL and MariaDB.");
    }

    /** Accepted so that old files keep working, but will never have an effect. {@code reason} is a full sentence. */
    record NoEffect(String reason) implements Status {}

    /** An alias of the key {@code target}. */
    record Alias(String target) implements Status {}

    /** The text in the configuration reference's column that says whether a key is supported. */
    default String label() {
        if (this instanceof Alias) {
            return "alias";
        }
        if (this instanceof NoEffect) {
            return "no effect";
        }
        return this instanceof Unsupported ? "unsupported" : "yes";
    }
}
