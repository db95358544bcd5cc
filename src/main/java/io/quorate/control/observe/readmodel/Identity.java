package io.quorate.control.observe.readmodel;

/** Compares by reference. Unchanged parts of an immutable state are reused, so the same object means no change. */
final class Identity {

    private Identity() {}

    @SuppressWarnings("ReferenceEquality")
    static boolean isSameObject(Object first, Object second) {
        return first == second;
    }
}
