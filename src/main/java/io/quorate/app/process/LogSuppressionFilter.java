package io.quorate.app.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.Marker;

/**
 * Suppresses the log events of one activity, such as the failover warm-up. An event is dropped if its thread's name
 * starts with the activity's name, or if its arguments or MDC contain that name. The second rule covers callbacks that
 * run on the JDK's shared timer threads.
 */
public final class LogSuppressionFilter extends TurboFilter implements AutoCloseable {

    private final String threadPrefix;
    private final Set<String> identifiers = ConcurrentHashMap.newKeySet();

    private LogSuppressionFilter(String name) {
        threadPrefix = name;
        identifiers.add(name);
    }

    /**
     * @param name the activity's name. It must be unguessable, because a client could otherwise hide a log line by
     *     putting the name into a request.
     */
    public static LogSuppressionFilter install(String name) {
        LogSuppressionFilter filter = new LogSuppressionFilter(name);
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
            loggers.addTurboFilter(filter);
        }
        return filter;
    }

    /** Also drops events that mention this identifier. */
    public void addIdentifier(String identifier) {
        identifiers.add(identifier);
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object @Nullable [] arguments, Throwable thrown) {
        boolean isSuppressed = Thread.currentThread().getName().startsWith(threadPrefix)
                || (level.isGreaterOrEqual(logger.getEffectiveLevel())
                        && (containsIdentifier(MDC.getCopyOfContextMap())
                                || containsIdentifier(Arrays.toString(arguments))));
        return isSuppressed ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    private boolean containsIdentifier(@Nullable Object value) {
        return identifiers.stream().anyMatch(String.valueOf(value)::contains);
    }

    @Override
    public void close() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
            loggers.getTurboFilterList().remove(this);
        }
    }
}
