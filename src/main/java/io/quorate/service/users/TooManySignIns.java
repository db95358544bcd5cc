package io.quorate.service.users;

/** A password was not checked, because there were too many attempts. */
public final class TooManySignIns extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final long waitSeconds;

    TooManySignIns(String reason, long waitSeconds) {
        super(reason + "; try again in " + waitSeconds + " s", null, false, false);
        this.waitSeconds = waitSeconds;
    }

    public long waitSeconds() {
        return waitSeconds;
    }
}
