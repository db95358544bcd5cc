package io.quorate.model;

/**
 * Whether a new connection to a server would work.
 *
 * @param reason empty if it works
 */
public record LoginVerdict(State state, String reason) {

    public static final LoginVerdict WORKS = new LoginVerdict(State.WORKS, "");

    public enum State {
        /** A login has succeeded, and nothing is known to have changed since. */
        WORKS,
        /** The last successful login no longer proves anything, and no later one has been refused. */
        UNKNOWN,
        FAILS
    }

    public static LoginVerdict unknown(String reason) {
        return new LoginVerdict(State.UNKNOWN, reason);
    }

    public static LoginVerdict fails(String reason) {
        return new LoginVerdict(State.FAILS, reason);
    }
}
