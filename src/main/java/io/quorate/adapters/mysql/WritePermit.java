package io.quorate.adapters.mysql;

/**
 * The permission to clear {@code read_only}. Only {@code WriteGate} has a subclass, which is private. {@code LayersTest} forbids
 * others, because a sealed class cannot permit a subclass in another package without a module.
 */
public abstract class WritePermit {

    protected WritePermit() {}
}
