package io.quorate.model;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The answer of a safety rule. Only {@link Allowed} lets the work go on. A reason is for people, and no decision reads it. */
public sealed interface Verdict {

    record Allowed() implements Verdict {}

    sealed interface Objection extends Verdict {
        String reason();
    }

    /** The evidence shows that the work is unsafe. */
    record Refused(String reason) implements Objection {}

    /** The evidence is missing. This refuses too, but a later reading may allow the work. */
    record Unknown(String reason) implements Objection {}

    static Verdict allowed() {
        return new Allowed();
    }

    static Verdict refused(String reason) {
        return new Refused(reason);
    }

    static Verdict refusedIf(boolean isUnsafe, String reason) {
        return isUnsafe ? refused(reason) : allowed();
    }

    static Verdict unknown(String reason) {
        return new Unknown(reason);
    }

    /** The first objection. Later rules of a lazy stream are not asked. */
    static Verdict all(Stream<Verdict> verdicts) {
        return verdicts.filter(verdict -> !verdict.isAllowed()).findFirst().orElseGet(Verdict::allowed);
    }

    default boolean isAllowed() {
        return this instanceof Allowed;
    }

    /** False for {@link Unknown}, which is worth asking about again. */
    default boolean isRefused() {
        return this instanceof Refused;
    }

    /** Asks the next rule only if this one allows the work. */
    default Verdict and(Supplier<Verdict> next) {
        return isAllowed() ? next.get() : this;
    }

    default Verdict withReason(UnaryOperator<String> rewording) {
        return switch (this) {
            case Allowed _ -> this;
            case Refused(String reason) -> new Refused(rewording.apply(reason));
            case Unknown(String reason) -> new Unknown(rewording.apply(reason));
        };
    }

    /** Why the work must not go on, for a message. */
    default Optional<String> objection() {
        return this instanceof Objection objection ? Optional.of(objection.reason()) : Optional.empty();
    }
}
