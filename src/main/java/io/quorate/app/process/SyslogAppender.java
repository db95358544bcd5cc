package io.quorate.app.process;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.consensus.audit.SystemLog;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code EnableSyslog}: copies log lines of level INFO and above to the local syslog. The lines go through
 * the {@code logger} program, with one process per syslog priority.
 */
public final class SyslogAppender extends AppenderBase<ILoggingEvent> {

    private static final Map<Level, String> PRIORITIES =
            Map.of(Level.INFO, "user.info", Level.WARN, "user.warning", Level.ERROR, "user.err");

    private final Map<Level, SystemLog> logs = new HashMap<>();
    private final EscapedMessage messageEscaper = new EscapedMessage();
    private boolean hasFailed;

    private SyslogAppender(List<String> program) {
        PRIORITIES.forEach((level, priority) -> logs.put(
                level,
                new SystemLog(Stream.concat(program.stream(), Stream.of("-t", "quorate", "-p", priority))
                        .toList())));
    }

    /** Returns an action that flushes and removes the appender. */
    public static Runnable install() {
        return install((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME), List.of("logger"));
    }

    static Runnable install(Logger logger, List<String> program) {
        SyslogAppender syslog = new SyslogAppender(program);
        syslog.setContext(logger.getLoggerContext());
        syslog.start();
        // If the syslog daemon stalls, drop log lines rather than block a thread of the node.
        AsyncAppender queue = new AsyncAppender();
        queue.setContext(logger.getLoggerContext());
        queue.setNeverBlock(true);
        queue.setQueueSize(4096);
        queue.addAppender(syslog);
        queue.start();
        logger.addAppender(queue);
        return () -> {
            logger.detachAppender(queue);
            queue.stop();
        };
    }

    @Override
    protected void append(ILoggingEvent event) {
        SystemLog log = logs.get(event.getLevel());
        try {
            if (log != null) {
                log.writeLine(messageEscaper.convert(event));
            }
        } catch (IOException e) {
            if (!hasFailed) {
                hasFailed = true;
                LoggerFactory.getLogger(SyslogAppender.class)
                        .warn("EnableSyslog needs the 'logger' program, which failed: {}", e.getMessage());
            }
        }
    }

    @Override
    public void stop() {
        super.stop();
        for (SystemLog log : logs.values()) {
            try {
                log.close();
            } catch (IOException e) {
                addWarn("The 'logger' program has already exited", e);
            }
        }
    }
}
