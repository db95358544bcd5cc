package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.model.Secret;
import io.quorate.model.users.Grant;
import io.quorate.model.users.UserDirectory;
import io.quorate.service.users.PasswordHashes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One local user for each kind of role. A user's password is the name followed by {@code -password}. */
public record SampleUsers(Map<String, String> roles, Map<String, Secret> passwordHashes, String sessionSecret) {

    public static final String ISSUER = "https://sso.example.com";
    public static final String NODE_ACCOUNT = "nodes";
    public static final Duration SESSION_LIFETIME = Duration.ofHours(12);

    private static final int LOWEST_COST = 4;

    public static final SampleUsers DEFAULT = new SampleUsers(Map.of(), Map.of(), "s".repeat(32))
            .withUser("viewer", "viewer")
            .withUser("operator", "operator")
            .withUser("admin", "admin")
            .withUser("shop-operator", "operator:shop")
            .withUser("shop-admin", "admin:shop");

    public SampleUsers withUser(String name, String role) {
        return withPassword(name, name + "-password").withRole(name, role);
    }

    public SampleUsers withRole(String name, String role) {
        Map<String, String> newRoles = new TreeMap<>(roles);
        newRoles.put(name, role);
        return new SampleUsers(newRoles, passwordHashes, sessionSecret);
    }

    public SampleUsers withPassword(String name, String password) {
        Map<String, Secret> newHashes = new TreeMap<>(passwordHashes);
        newHashes.put(name, Secret.of(PasswordHashes.hash(password, LOWEST_COST)));
        return new SampleUsers(roles, newHashes, sessionSecret);
    }

    public SampleUsers without(String name) {
        Map<String, Secret> newHashes = new TreeMap<>(passwordHashes);
        newHashes.remove(name);
        return new SampleUsers(roles, newHashes, sessionSecret);
    }

    /** The provider's group {@code dba} has the role operator, and {@code support} the role viewer. */
    public UserDirectory directory() {
        return new UserDirectory(
                passwordHashes,
                roles.entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, entry -> Grant.parseList(entry.getValue()))),
                Map.of("dba", Grant.parseList("operator"), "support", Grant.parseList("viewer")),
                Optional.of(ISSUER),
                Secret.of(sessionSecret),
                SESSION_LIFETIME,
                Duration.ofDays(365));
    }

    public Authentication authentication(boolean isReadOnly) {
        return new Authentication(
                Authentication.Method.USERS,
                isReadOnly,
                NODE_ACCOUNT,
                NODE_ACCOUNT + "-password",
                "",
                List.of(),
                List.of(),
                directory(),
                Optional.empty());
    }

    public HttpSettings settings() {
        return HttpSettingsFixtures.withAuthentication(
                HttpSettingsFixtures.onLoopback(0), authentication(/* isReadOnly= */ false));
    }

    public static HttpHeader basic(String user) {
        return basic(user, user + "-password");
    }

    public static HttpHeader basic(String user, String password) {
        return RawHeader.create(
                "Authorization",
                "Basic "
                        + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8)));
    }

    public static HttpHeader bearer(String token) {
        return RawHeader.create("Authorization", "Bearer " + token);
    }

    /** Returns the secret of a new token that is valid for an hour. */
    public static String createToken(TestNode node, HttpHeader credentials, String role) {
        TestNode.Response response = node.send(HttpRequest.POST("/api/v2/tokens")
                .addHeader(credentials)
                .withEntity("{\"name\":\"ci\",\"role\":\"" + role + "\",\"expiresInSeconds\":3600}"));
        assertThat(response.status()).as(response.body()).isEqualTo(201);
        return response.json().path("token").asText();
    }

    public static String idOf(String token) {
        return token.split("_", -1)[1];
    }
}
