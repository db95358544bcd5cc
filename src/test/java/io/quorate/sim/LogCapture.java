package io.quorate.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/** Sends the log messages of simulated nodes to the trace, and reports the exceptions that a node caught and logged. */
final class LogCapture extends TurboFilter {

    private static final LogCapture INSTANCE = new LogCapture();

    private LogCapture() {}

    /** Other tests may have reset the logger context, so each simulation calls this. */
    static synchronized void install() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).getTurboFilterList().addIfAbsent(INSTANCE);
    }

    /** Whether the exception shows a bug, as opposed to a simulated fault. */
    static boolean isDefect(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof LogUnavailable
                    || cause instanceof OutcomeUnknown
                    || cause instanceof ServerException
                    || cause instanceof TimeoutException) {
                return false;
            }
        }
        return true;
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable thrown) {
        EventLoop loop = EventLoop.current().orElse(null);
        if (loop == null) {
            return FilterReply.NEUTRAL;
        }
        SimTasks process = loop.currentProcess();
        if (format != null && level.isGreaterOrEqual(Level.INFO) && !process.isCrashed()) {
            loop.trace()
                    .add(
                            process.toString(),
                            () -> level + " "
                                    + MessageFormatter.arrayFormat(format, arguments)
                                            .getMessage());
            Throwable cause = thrown != null ? thrown : MessageFormatter.getThrowableCandidate(arguments);
            if (cause != null && isDefect(cause)) {
                loop.fail(new InvariantViolation(Invariant.NO_EXCEPTION, process + " logged " + cause, cause));
            }
        }
        return FilterReply.DENY;
    }
}
