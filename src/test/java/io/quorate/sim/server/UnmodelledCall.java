package io.quorate.sim.server;

/**
 * Quorate made a call that the simulated servers do not implement. This is an {@link Error} so that Quorate's
 * exception handlers cannot hide it.
 */
public final class UnmodelledCall extends AssertionError {

    UnmodelledCall(String message) {
        super(message);
    }
}
