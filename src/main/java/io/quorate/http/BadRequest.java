package io.quorate.http;

import io.quorate.service.api.Json;

/**
 * An invalid request, which is answered with an {@code ERROR} envelope. Parsing code throws it so that handlers need no
 * error branches. It has no stack trace, because it is not an internal error.
 */
public final class BadRequest extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Json.Body details;

    /** @param message one sentence that names the parameter, its value and what was expected */
    public BadRequest(String message) {
        this(message, Json.nullValue());
    }

    public BadRequest(String message, Json.Body details) {
        super(message, null, false, false);
        this.details = details;
    }

    public String explanation() {
        return String.valueOf(getMessage());
    }

    public Json.Body details() {
        return details;
    }
}
