package io.quorate.http.v2;

import java.util.concurrent.CompletionException;

/** What to tell a person about something that was thrown. */
public final class Failure {

    private Failure() {}

    public static String sentence(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        String message = cause.getMessage();
        return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    }
}
