package io.quorate.consensus.statemachine;

import java.util.function.Function;
import java.util.function.LongFunction;

/** The result of applying a change, which is the same on every node. */
public sealed interface Outcome {

    /**
     * The change took effect.
     *
     * @param id the number that the change returns (see the Javadoc of each change): usually the ID of the created
     *     recovery, detection or maintenance lock. 0 if the change returns no number
     */
    record Done(long id) implements Outcome {}

    /** The change was committed but had no effect, for the given human-readable reason. */
    record Refused(String reason) implements Outcome {}

    /** A success without an ID. */
    static Outcome done() {
        return new Done(0);
    }

    static Outcome refused(String reason) {
        return new Refused(reason);
    }

    default <T> T fold(LongFunction<T> onDone, Function<String, T> onRefused) {
        return this instanceof Done d ? onDone.apply(d.id()) : onRefused.apply(((Refused) this).reason());
    }

    default boolean isDone() {
        return this instanceof Done;
    }
}
