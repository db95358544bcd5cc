package io.quorate.http.server;

import akka.event.LoggingAdapter;
import akka.http.ParsingErrorHandler;
import akka.http.javadsl.model.HttpResponse;
import akka.http.scaladsl.model.ErrorInfo;
import akka.http.scaladsl.model.StatusCode;
import akka.http.scaladsl.settings.ServerSettings;
import io.quorate.http.routing.ProblemFormat;

/**
 * Responds to malformed HTTP, such as a path with invalid percent-encoding, in a format that clients of both API
 * versions can read. Logs only at debug level, because any client can send such requests at any rate.
 *
 * <p>Named and built like a Scala object, because Akka HTTP looks up its parsing error handler that way.
 */
public final class IllegalRequests$ extends ParsingErrorHandler {

    /** The field in which Akka expects the instance of a Scala object. */
    public static final IllegalRequests$ MODULE$ = new IllegalRequests$();

    /** For {@code akka.http.server.parsing.error-handler}. */
    static final String NAME = IllegalRequests$.class.getName();

    private IllegalRequests$() {}

    @Override
    public HttpResponse handle(StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
        log.debug("illegal request [status={}] {}", status.intValue(), error.summary());
        String remedy = status.intValue() == 431 ? "; in a browser, delete the cookies of this domain" : "";
        return ProblemFormat.malformedRequest(status.intValue(), error.summary() + remedy)
                .response();
    }
}
