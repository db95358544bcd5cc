package io.quorate.app.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the log level at run time. A system property would be too late: Logback reads its configuration when the
 * first class with a logger loads, before any command runs.
 */
public final class LogLevel {

    private static final String LEVEL_VARIABLE = "QUORATE_LOG_LEVEL";

    private LogLevel() {}

    public static void set(Level level) {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
            root.setLevel(level);
        }
    }

    /**
     * Sets the level, but does nothing if the user has set {@code QUORATE_LOG_LEVEL}. Meant for commands that print
     * their own output.
     */
    public static void setUnlessOverridden(Level level) {
        if (System.getenv(LEVEL_VARIABLE) == null && System.getProperty(LEVEL_VARIABLE) == null) {
            set(level);
        }
    }
}
