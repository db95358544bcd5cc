package io.quorate.http.auth;

import akka.http.javadsl.model.HttpRequest;
import io.quorate.model.users.NamedUser;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Starts sessions for users whose identity has been verified. */
public interface SignIn {

    /** Returns the value of the {@code Set-Cookie} header for the new session; empty if the user has no role. */
    CompletionStage<Optional<String>> startSession(NamedUser user, HttpRequest request);
}
