package io.quorate.http.auth;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import io.quorate.model.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** The user name and password of HTTP Basic authentication. */
record BasicCredentials(String user, Secret password) {

    static Optional<BasicCredentials> of(HttpRequest request) {
        String value = request.getHeader("Authorization").map(HttpHeader::value).orElse("");
        if (!value.regionMatches(true, 0, "Basic ", 0, 6)) {
            return Optional.empty();
        }
        try {
            byte[] decodedBytes = Base64.getDecoder().decode(value.substring(6).strip());
            String userAndPassword = new String(decodedBytes, StandardCharsets.UTF_8);
            int colon = userAndPassword.indexOf(':');
            return colon < 0
                    ? Optional.empty()
                    : Optional.of(new BasicCredentials(
                            userAndPassword.substring(0, colon), Secret.of(userAndPassword.substring(colon + 1))));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }
}
