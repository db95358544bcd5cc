package io.quorate.adapters.mysql;

import io.quorate.model.Verdict;

/**
 * The write gate's answer to a call that cannot work while {@code super_read_only} is set. The call asks for the verdict only if it
 * finds that variable set, and never clears {@code read_only}. As with {@link WritePermit}, only the gate has a subclass.
 */
public abstract class SuperReadOnlyPermit implements AutoCloseable {

    protected SuperReadOnlyPermit() {}

    public abstract Verdict mayClear();

    /** Tells the gate that the work has ended. */
    @Override
    public abstract void close();
}
