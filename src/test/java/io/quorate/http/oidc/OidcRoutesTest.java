package io.quorate.http.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.Query;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.model.headers.RawHeader;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import io.quorate.app.cluster.Certificates;
import io.quorate.base.tls.TlsContexts;
import io.quorate.http.OidcSettings;
import io.quorate.http.auth.SignIn;
import io.quorate.http.oidc.FakeProvider.TokenEncoder;
import io.quorate.model.Secret;
import io.quorate.model.users.NamedUser;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Each request goes to a new {@link OidcRoutes}, as if another node received it. */
class OidcRoutesTest {

    private static final String WEB_UI = "https://quorate.test/db";
    private static final String LOGIN = WEB_UI + "/auth/oidc/login";
    private static final String CALLBACK = WEB_UI + "/auth/oidc/callback";
    private static final String SESSION_COOKIE = "session=1";
    private static final String METADATA_PATH = "/.well-known/openid-configuration";

    private final List<NamedUser> signedInUsers = new ArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(SignInLog.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    private FakeProvider provider = FakeProvider.start();
    private String clientSecret = FakeProvider.CLIENT_SECRET;
    private Optional<Path> caFile = Optional.empty();
    private Duration timeout = Duration.ofMinutes(1);
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private SignIn signIn = (user, request) -> {
        signedInUsers.add(user);
        return CompletableFuture.completedFuture(Optional.of(SESSION_COOKIE));
    };

    OidcRoutesTest() throws IOException {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopAndCheckThatNoSecretWasLogged() {
        logger.detachAppender(log);
        provider.close();
        assertThat(logText()).doesNotContain(provider.secrets);
    }

    @Test
    void theLoginAsksForACodeWithPkceAndKeepsItsSecretInACookie() {
        HttpResponse response = get(LOGIN);

        assertThat(location(response)).startsWith(provider.issuer() + "/authorize?");
        Map<String, String> query = Uri.create(location(response)).query().toMap();
        assertThat(query)
                .containsEntry("response_type", "code")
                .containsEntry("client_id", "quorate")
                .containsEntry("redirect_uri", CALLBACK)
                .containsEntry("scope", "openid profile")
                .containsEntry("code_challenge_method", "S256")
                .containsKeys("state", "nonce", "code_challenge");
        assertThat(query.values()).doesNotHaveDuplicates();
        assertThat(location(get(LOGIN))).doesNotContain(query.get("state"), query.get("nonce"));
        assertThat(setCookies(response))
                .singleElement()
                .asString()
                .startsWith("__Host-")
                .endsWith("; Max-Age=600; Path=/; HttpOnly; SameSite=Lax; Secure");
    }

    @Test
    void theCallbackStartsASessionAndReturnsToThePage() {
        Login login = login("#/cluster/a%20b?tab=lag");
        HttpResponse response = callback(login);

        assertThat(signedInUsers)
                .containsExactly(new NamedUser(provider.issuer(), "subject-1", "alice", List.of("dba")));
        assertThat(location(response)).isEqualTo("/db/#/cluster/a%20b?tab=lag");
        String loginCookieName = login.cookie().substring(0, login.cookie().indexOf('='));
        assertThat(setCookies(response))
                .contains(SESSION_COOKIE)
                .anyMatch(cookie -> cookie.startsWith(loginCookieName + "=; Max-Age=0;"));
    }

    static Stream<Named<UnaryOperator<JWTClaimsSet.Builder>>> invalidClaims() {
        long now = Instant.now().getEpochSecond();
        return Stream.of(
                named("expired", claims -> claims.claim("iat", now - 900).claim("exp", now - 120)),
                named("no expiry", claims -> claims.claim("exp", null)),
                named("issued in the future", claims -> claims.claim("iat", now + 86_400)),
                named("wrong audience", claims -> claims.audience("other")),
                named(
                        "issued to another client",
                        claims -> claims.audience(List.of("quorate", "other")).claim("azp", "other")),
                named("wrong issuer", claims -> claims.issuer("https://other.test")),
                named("wrong nonce", claims -> claims.claim("nonce", "other")),
                named("no nonce", claims -> claims.claim("nonce", null)),
                named("no subject", claims -> claims.subject(null)),
                named("blank subject", claims -> claims.subject(" ")),
                named("line break in the name", claims -> claims.claim("preferred_username", "alice\nadmin")));
    }

    @ParameterizedTest
    @MethodSource("invalidClaims")
    void aTokenWithInvalidClaimsSignsNobodyIn(UnaryOperator<JWTClaimsSet.Builder> changes) {
        provider.claimChanges = changes;
        assertRefused(callback(login("")), "invalid_token");
    }

    static Stream<Named<TokenEncoder>> invalidSignatures() {
        ECKey otherKey = FakeProvider.newKey("key-1");
        JWSHeader headerWithKey = new JWSHeader.Builder(JWSAlgorithm.ES256)
                .jwk(otherKey.toPublicJWK())
                .build();
        return Stream.of(
                named("unsigned", claims -> new PlainJWT(claims).serialize()),
                named("forged", claims -> FakeProvider.sign(claims, otherKey)),
                named("unknown key", claims -> FakeProvider.sign(claims, FakeProvider.newKey("key-2"))),
                named("brings its key", claims -> FakeProvider.sign(claims, headerWithKey, new ECDSASigner(otherKey))),
                named(
                        "signed with the client secret",
                        claims -> FakeProvider.sign(
                                claims, new JWSHeader(JWSAlgorithm.HS256), new MACSigner(FakeProvider.CLIENT_SECRET))),
                named("not a JWT", claims -> "opaque-text"));
    }

    @ParameterizedTest
    @MethodSource("invalidSignatures")
    void aTokenThatTheProviderDidNotSignSignsNobodyIn(TokenEncoder encoder) {
        provider.encoder = encoder;
        assertRefused(callback(login("")), "invalid_token");
    }

    @Test
    void aCallbackThatThisBrowserDidNotBeginNeverReachesTheProvider() {
        Login login = login("");
        Map<String, String> query = login.callbackQuery();

        assertRefused(callback(new Login(login("").cookie(), query)), "invalid_state");
        assertRefused(callback(new Login("", query)), "invalid_state");
        assertRefused(callback(new Login(login.cookie() + "L2E", query)), "invalid_state");
        assertRefused(callback(new Login(login.cookie() + "A", query)), "invalid_state");
        query.put("state", "other");
        assertRefused(callback(login), "invalid_state");
        query.remove("state");
        assertRefused(callback(login), "invalid_state");
        assertThat(provider.clientAuthentications).isEmpty();
    }

    @Test
    void aLoginExpires() {
        Login login = login("");
        now = now.plus(LoginAttempt.LIFETIME).plusSeconds(1);
        assertRefused(callback(login), "invalid_state");
    }

    @Test
    void aCodeWorksOnlyOnceAndOnlyForItsOwnLogin() {
        Login login = login("");
        login.callbackQuery().put("code", login("").callbackQuery().getOrDefault("code", ""));
        assertRefused(callback(login), "invalid_state");

        Login replayedLogin = login("");
        assertSignedIn(callback(replayedLogin));
        signedInUsers.clear();
        assertRefused(callback(replayedLogin), "invalid_state");
    }

    @Test
    void twoTabsCanSignInAtOnce() {
        Login first = login("/first");
        Login second = login("/second");
        String cookies = first.cookie() + "; other=1; " + second.cookie();

        assertThat(first.cookie().split("=", -1)[0])
                .isNotEqualTo(second.cookie().split("=", -1)[0]);
        assertThat(location(callback(new Login(cookies, second.callbackQuery()))))
                .isEqualTo("/db/#/second");
        assertThat(location(callback(new Login(cookies, first.callbackQuery()))))
                .isEqualTo("/db/#/first");
    }

    @Test
    void theCallbackMustNameTheIssuerIfTheProviderPromisesThat() {
        provider.metadata.put("authorization_response_iss_parameter_supported", true);
        Login login = login("");

        assertRefused(callback(login), "invalid_token");
        login.callbackQuery().put("iss", "https://other.test");
        assertRefused(callback(login), "invalid_token");
        login.callbackQuery().put("iss", provider.issuer());
        assertSignedIn(callback(login));
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://other.test/", "//other.test", "/\\other.test", "a\r\nLocation: //other.test"})
    void theReturnParameterCannotLeaveTheWebUi(String returnTo) {
        assertThat(location(callback(login(returnTo))))
                .isIn("/db/", "/db/#" + returnTo)
                .doesNotContain("\n", "\\");
    }

    @Test
    void aLoginOnAnotherHostMovesToTheCallbacksHostOnce() {
        HttpResponse response = get("https://node2.test/db/auth/oidc/login?return=%23%2Fnodes");
        assertThat(location(response)).isEqualTo(LOGIN + "?redirected=true&return=%2Fnodes");
        assertThat(setCookies(response)).isEmpty();

        String behindProxy = location(response).replace("quorate.test", "node2.test");
        assertThat(location(get(behindProxy))).startsWith(provider.issuer());
    }

    @Test
    void aNewKeyWorksAndAWithdrawnKeyIsRefusedAtOnce() {
        OidcRoutes node = routes(Runnable::run);
        assertSignedIn(send(node, login("").callbackRequest()));
        ECKey oldKey = provider.key;
        provider.key = FakeProvider.newKey("key-2");
        assertSignedIn(send(node, login("").callbackRequest()));

        signedInUsers.clear();
        provider.encoder = claims -> FakeProvider.sign(claims, oldKey);
        assertRefused(send(node, login("").callbackRequest()), "invalid_token");
    }

    @Test
    void userInfoSuppliesMissingClaimsOfTheSameSubjectOnly() {
        provider.claimChanges = claims -> claims.claim("groups", null);
        provider.userInfo.putAll(Map.of("sub", "other", "preferred_username", "bob", "groups", List.of("oncall")));
        assertRefused(callback(login("")), "invalid_token");

        provider.userInfo.put("sub", FakeProvider.SUBJECT);
        assertSignedIn(callback(login("")));
        assertThat(signedInUsers)
                .containsExactly(new NamedUser(provider.issuer(), "subject-1", "alice", List.of("oncall")));
    }

    @Test
    void theClientAuthenticatesAsTheProviderRequires() {
        assertSignedIn(callback(login("")));
        provider.metadata.put("token_endpoint_auth_methods_supported", List.of("client_secret_post"));
        assertSignedIn(callback(login("")));
        clientSecret = "";
        assertSignedIn(callback(login("")));
        assertThat(provider.clientAuthentications).containsExactly("basic", "post", "none");
    }

    @Test
    void aWrongClientSecretIsNamedInTheLog() {
        clientSecret = "mistyped-secret";
        assertRefused(callback(login("")), "provider_misconfigured");
        assertThat(logText()).contains("OIDCClientSecret").doesNotContain(clientSecret);
    }

    @ParameterizedTest
    @CsvSource({
        "access_denied, access_denied",
        "invalid_scope, provider_misconfigured",
        "temporarily_unavailable, provider_unavailable",
        "<script>, provider_misconfigured"
    })
    void anErrorOfTheProviderBecomesAFixedCode(String error, String code) {
        Login login = login("");
        login.callbackQuery().put("error", error);
        assertRefused(callback(login), code);
        assertThat(logText()).doesNotContain("<script>");
    }

    @Test
    void aUserWithoutARoleOrAStoredSessionIsTold() {
        signIn = (user, request) -> CompletableFuture.completedFuture(Optional.empty());
        assertRefused(callback(login("")), "no_role");
        assertThat(logText()).contains("alice", "[dba]");

        signIn = (user, request) -> CompletableFuture.failedFuture(new IllegalStateException("no leader"));
        assertRefused(callback(login("")), "unavailable");
    }

    static Stream<Map<String, Object>> groupOverages() {
        return Stream.of(Map.of("_claim_names", Map.of("groups", "src1")), Map.of("hasgroups", true));
    }

    @ParameterizedTest
    @MethodSource("groupOverages")
    void aUserWithTooManyGroupsForTheTokenNeedsARoleOfTheirOwn(Map<String, Object> overage) {
        provider.claimChanges = claims -> {
            overage.forEach(claims::claim);
            return claims.claim("groups", null);
        };
        assertThat(setCookies(callback(login("")))).contains(SESSION_COOKIE);
        signedInUsers.clear();

        signIn = (user, request) -> CompletableFuture.completedFuture(Optional.empty());
        assertRefused(callback(login("")), "no_role");
        assertThat(logText()).contains("UserRoles", "oidc:subject-1").doesNotContain("OIDCScopes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"issuer", "authorization_endpoint", "token_endpoint", "jwks_uri"})
    void metadataOfAnotherIssuerOrWithAnUnencryptedEndpointIsRefused(String field) {
        Login login = login("");
        // This spelling of the provider's own address is not recognized as loopback.
        String address = String.valueOf(provider.metadata.get(field)).replace("127.0.0.1", "[::ffff:127.0.0.1]");
        provider.metadata.put(field, address);
        assertRefused(callback(login), "provider_misconfigured");
    }

    @Test
    void aProviderThatFailsIsReportedAndRetriedAtTheNextLogin() {
        OidcRoutes node = routes(Runnable::run);
        provider.replace(METADATA_PATH, exchange -> FakeProvider.reply(exchange, 503, Map.of()));
        assertRefused(send(node, HttpRequest.GET(LOGIN)), "provider_unavailable");

        provider.replace(
                METADATA_PATH, exchange -> FakeProvider.reply(exchange, 200, Map.of("big", "x".repeat(2 << 20))));
        assertRefused(send(node, HttpRequest.GET(LOGIN)), "provider_unavailable");

        provider.replace(METADATA_PATH, exchange -> FakeProvider.reply(exchange, 200, provider.metadata));
        assertThat(location(send(node, HttpRequest.GET(LOGIN)))).startsWith(provider.issuer());
    }

    @Test
    void aResponseThatNeverEndsTimesOut() {
        timeout = Duration.ofMillis(200);
        provider.replace(METADATA_PATH, exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
        });
        assertRefused(get(LOGIN), "provider_unavailable");
        assertThat(logText()).contains("OIDCTimeoutSeconds");
    }

    @Test
    void waitingLoginsOccupyOnlyAFewThreadsAndLogOnce() {
        List<Runnable> waitingCalls = new ArrayList<>();
        OidcRoutes node = routes(waitingCalls::add);
        for (int i = 0; i < ProviderCalls.MAX_CONCURRENT_CALLS; i++) {
            assertThat(node.handle(HttpRequest.GET(LOGIN))).isNotDone();
        }
        assertRefused(send(node, HttpRequest.GET(LOGIN)), "provider_unavailable");
        assertRefused(send(node, HttpRequest.GET(LOGIN)), "provider_unavailable");
        assertThat(log.list).hasSize(1);

        waitingCalls.get(0).run();
        assertThat(node.handle(HttpRequest.GET(LOGIN))).isNotDone();
    }

    @Test
    void aProviderWithAPrivateCaNeedsTheCaFile(@TempDir Path folder) throws Exception {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ca");
        Certificates.IssuedCertificate issued = certificates.issue("ca", "provider", "IP:127.0.0.1");
        provider.close();
        provider = FakeProvider.startWithTls(TlsContexts.of(
                Optional.of(TlsContexts.keyManager(issued.certificate(), issued.key(), file -> Optional.empty())),
                TlsContexts.trustManager(Optional.of(issued.authority()), /* skipVerify= */ false)));

        assertRefused(get(LOGIN), "provider_misconfigured");
        assertThat(logText()).contains("OIDCCAFile");
        caFile = Optional.of(issued.authority());
        assertSignedIn(callback(login("")));
    }

    /** What a browser holds when the provider redirects it back. */
    private record Login(String cookie, Map<String, String> callbackQuery) {
        HttpRequest callbackRequest() {
            return HttpRequest.GET(CALLBACK + "?" + Query.create(callbackQuery))
                    .addHeader(RawHeader.create("Cookie", cookie));
        }
    }

    private Login login(String returnTo) {
        HttpResponse response = get(LOGIN + "?" + Query.create(Map.of("return", returnTo)));
        assertThat(location(response)).as(logText()).startsWith(provider.issuer());
        return new Login(setCookies(response).get(0).split(";", -1)[0], provider.authorize(location(response)));
    }

    private HttpResponse callback(Login login) {
        return send(routes(Runnable::run), login.callbackRequest());
    }

    private HttpResponse get(String url) {
        return send(routes(Runnable::run), HttpRequest.GET(url));
    }

    private static HttpResponse send(OidcRoutes node, HttpRequest request) {
        assertThat(node.serves(request.getUri().getPathString())).isTrue();
        return node.handle(request).toCompletableFuture().join();
    }

    private OidcRoutes routes(Executor executor) {
        OidcSettings settings = new OidcSettings(
                provider.issuer(),
                FakeProvider.CLIENT_ID,
                Secret.of(clientSecret),
                URI.create(CALLBACK),
                List.of("profile"),
                "preferred_username",
                "groups",
                caFile,
                timeout);
        return new OidcRoutes(settings, "/db", signIn, executor, () -> now);
    }

    private void assertSignedIn(HttpResponse response) {
        assertThat(setCookies(response)).as(logText()).contains(SESSION_COOKIE);
    }

    private void assertRefused(HttpResponse response, String code) {
        assertThat(location(response)).as(logText()).isEqualTo("/db/?signInError=" + code);
        assertThat(setCookies(response)).allMatch(cookie -> cookie.contains("=; Max-Age=0;"));
        assertThat(signedInUsers).isEmpty();
        assertThat(logText()).contains(code);
    }

    private String logText() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).collect(Collectors.joining("\n"));
    }

    private static String location(HttpResponse response) {
        assertThat(response.status().intValue()).isEqualTo(302);
        return response.getHeader("Location").orElseThrow().value();
    }

    private static List<String> setCookies(HttpResponse response) {
        return StreamSupport.stream(response.getHeaders().spliterator(), false)
                .filter(header -> header.is("set-cookie"))
                .map(HttpHeader::value)
                .toList();
    }
}
