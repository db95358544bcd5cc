package io.quorate.http.auth;

import static io.quorate.http.HttpSettingsFixtures.withAuthentication;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.statemachine.RegistrationChange.GenerateAccessToken;
import io.quorate.http.Authentication;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.TestNode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessTokensTest {

    private static final String WRITE_PATH = "/api/tag/db1/3306?tag=x";
    private static final Authentication TOKEN_AUTHENTICATION =
            new Authentication(Authentication.Method.of("Token"), false, "dba", "secret", "", List.of(), List.of());

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestNode node;

    @BeforeEach
    void start() {
        node = TestNode.audited(withAuthentication(HttpSettingsFixtures.onLoopback(0), TOKEN_AUTHENTICATION));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static final HttpHeader REQUEST_ID = RawHeader.create("X-Request-Id", "k1");

    private static HttpRequest asOperator(String path) {
        String credentials = Base64.getEncoder().encodeToString("dba:secret".getBytes(StandardCharsets.UTF_8));
        return HttpRequest.GET(path).addHeader(RawHeader.create("Authorization", "Basic " + credentials));
    }

    private String generateToken(String query) {
        TestNode.Response response = node.send(asOperator("/api/generate-access-token/ann" + query));
        assertThat(response.status()).isEqualTo(200);
        return response.details().asText();
    }

    private HttpResponse exchangeToken(String publicToken) {
        return node.sendRaw(HttpRequest.GET("/web/access-token?publicToken=" + publicToken));
    }

    private static String cookie(HttpResponse response) {
        return response.getHeader("Set-Cookie").map(HttpHeader::value).orElse("");
    }

    private int statusOfWriteWithCookies(String cookies) {
        return node.send(HttpRequest.GET(WRITE_PATH).addHeader(RawHeader.create("Cookie", cookies)))
                .status();
    }

    @Test
    void allowsReadsButNoWritesWithoutACookie() {
        assertThat(node.get("/api/clusters").status()).isEqualTo(200);
        assertThat(node.get(WRITE_PATH).json().get("Message").asText()).isEqualTo("Unauthorized");
        assertThat(node.get("/api/generate-access-token/ann").status()).isEqualTo(500);
    }

    @Test
    void tokenIsExchangedOnceForACookieWithWriteAccess() {
        String token = generateToken("");
        assertThat(token).matches("[0-9a-f]{64}");
        HttpResponse exchangeResponse = exchangeToken(token);
        assertThat(exchangeResponse.status().intValue()).isEqualTo(302);
        assertThat(exchangeResponse.getHeader("Location").map(HttpHeader::value))
                .contains("/");
        assertThat(cookie(exchangeResponse))
                .matches("access-token=" + token + ":[0-9a-f]{64}; Path=/; HttpOnly; SameSite=Strict");
        String accessCookie =
                cookie(exchangeResponse).substring(0, cookie(exchangeResponse).indexOf(';'));
        assertThat(statusOfWriteWithCookies(accessCookie)).isEqualTo(200);
        assertThat(statusOfWriteWithCookies("theme=dark; " + accessCookie)).isEqualTo(200);
        assertThat(node.send(asOperator("/api/audit"))
                        .json()
                        .get(0)
                        .get("Message")
                        .asText())
                .endsWith("[by ann]");
        HttpResponse secondExchange = exchangeToken(token);
        assertThat(secondExchange.status().intValue()).isEqualTo(200);
        assertThat(cookie(secondExchange)).isEmpty();
    }

    /** A client retries when it did not receive the first token, so the retry must return a new, usable token. */
    @Test
    void repeatedRequestReturnsAUsableToken() {
        for (int i = 0; i < 2; i++) {
            HttpRequest v1Request = asOperator("/api/generate-access-token/ann").addHeader(REQUEST_ID);
            assertThat(cookie(exchangeToken(node.send(v1Request).details().asText())))
                    .isNotEmpty();
            HttpRequest v2Request = asOperator("/api/v2/access-tokens")
                    .withMethod(HttpMethods.POST)
                    .withEntity("{\"owner\":\"ann\"}")
                    .addHeader(REQUEST_ID);
            String token = node.send(v2Request).json().get("publicToken").asText();
            assertThat(cookie(exchangeToken(token))).isNotEmpty();
        }
    }

    @Test
    void reentrantTokenCanBeExchangedMoreThanOnce() {
        String token = generateToken("?reentrant=true");
        assertThat(cookie(exchangeToken(token))).isNotEmpty();
        assertThat(cookie(exchangeToken(token))).isNotEmpty();
    }

    @Test
    void unknownOrExpiredTokenReturnsAnErrorWithStatus200() {
        Instant now = TestNode.NOW;
        node.log.propose(new GenerateAccessToken("late", "me", now.minusSeconds(61), now, now.plusSeconds(9), false));
        for (String token : List.of("late", "unknown", "")) {
            TestNode.Response response = node.get("/web/access-token?publicToken=" + token);
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.json().get("Code").asText()).isEqualTo("ERROR");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "access-token=",
                "access-token=nocolon",
                "access-token=:",
                "access-token=a:b:c",
                "other=1",
                "access-token",
                "=;;=",
                "access-token=\"x:y\""
            })
    void malformedCookieIsUnauthorized(String cookies) {
        assertThat(node.send(HttpRequest.GET(WRITE_PATH).addHeader(RawHeader.create("Cookie", cookies)))
                        .body())
                .isEqualTo("{\"Code\":\"ERROR\",\"Message\":\"Unauthorized\",\"Details\":null}");
    }

    @Test
    void oauthMethodRefusesWrites() {
        Authentication oauth =
                new Authentication(Authentication.Method.of("oauth"), false, "dba", "secret", "", List.of(), List.of());
        try (TestNode oauthNode = new TestNode(withAuthentication(HttpSettingsFixtures.onLoopback(0), oauth))) {
            assertThat(oauthNode.send(asOperator(WRITE_PATH)).status()).isEqualTo(500);
            assertThat(oauthNode.get("/api/clusters").status()).isEqualTo(200);
        }
    }
}
