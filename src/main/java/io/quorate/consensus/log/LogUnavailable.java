package io.quorate.consensus.log;

/** A proposed change had no effect, because there is no leader or the log has stopped. The caller may retry later. */
public final class LogUnavailable extends RuntimeException {

    public LogUnavailable(String message) {
        super(message);
    }
}
