package io.quorate.app.process;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.quorate.model.Printable;

/**
 * A Logback converter that writes the log message on one line, with control characters escaped. {@code logback.xml}
 * refers to this class by name.
 */
public final class EscapedMessage extends ClassicConverter {

    @Override
    public String convert(ILoggingEvent event) {
        return Printable.escapeLine(String.valueOf(event.getFormattedMessage()));
    }
}
