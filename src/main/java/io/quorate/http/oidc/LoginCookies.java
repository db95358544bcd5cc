package io.quorate.http.oidc;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Stores each {@link LoginAttempt} in a cookie of its own, so that several tabs can sign in at once. */
final class LoginCookies {

    private final String namePrefix;
    private final String attributes;

    LoginCookies(boolean isHttps) {
        // Browsers do not let another host of the same domain set a cookie whose name starts with __Host-.
        this.namePrefix = (isHttps ? "__Host-" : "") + "quorate-login-";
        // A Strict cookie would not be sent when the provider redirects the browser back.
        this.attributes = "; Path=/; HttpOnly; SameSite=Lax" + (isHttps ? "; Secure" : "");
    }

    HttpHeader store(LoginAttempt attempt) {
        return setCookie(attempt, attempt.cookieValue(), LoginAttempt.LIFETIME.toSeconds());
    }

    HttpHeader delete(LoginAttempt attempt) {
        return setCookie(attempt, "", 0);
    }

    /** The attempt of this browser that has the given state. */
    Optional<LoginAttempt> find(HttpRequest request, String state) {
        return StreamSupport.stream(request.getHeaders().spliterator(), false)
                .filter(header -> header.is("cookie"))
                .flatMap(header -> Stream.of(header.value().split(";", -1)))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(namePrefix))
                .flatMap(cookie -> LoginAttempt.fromCookie(cookie.substring(cookie.indexOf('=') + 1)).stream())
                .filter(attempt -> attempt.hasState(state))
                .findFirst();
    }

    private HttpHeader setCookie(LoginAttempt attempt, String value, long maxAgeSeconds) {
        String name = namePrefix + attempt.state().substring(0, 8);
        return RawHeader.create("Set-Cookie", name + "=" + value + "; Max-Age=" + maxAgeSeconds + attributes);
    }
}
