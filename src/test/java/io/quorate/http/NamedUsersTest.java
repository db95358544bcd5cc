package io.quorate.http;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static io.quorate.http.SampleUsers.basic;
import static io.quorate.http.SampleUsers.bearer;
import static io.quorate.http.SampleUsers.createToken;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.http.auth.SignIn;
import io.quorate.http.auth.UserAuthenticator;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topologies;
import io.quorate.model.users.NamedUser;
import io.quorate.service.backup.Backup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions, API tokens and rate limits on one node. */
class NamedUsersTest {

    private static final SampleUsers USERS = SampleUsers.DEFAULT;
    private static final String SHOP_CHANGE = "/api/begin-downtime/db2/3306/someone/upgrade";
    private static final String PAYMENTS_CHANGE = "/api/begin-downtime/pay2/3306/someone/upgrade";

    private final TestNode node = TestNode.audited(USERS.settings());

    @AfterEach
    void stop() {
        node.close();
    }

    private static HttpRequest signInRequest(String user, String password) {
        return HttpRequest.POST("/api/v2/session")
                .withEntity("{\"user\":\"" + user + "\",\"password\":\"" + password + "\"}");
    }

    private HttpHeader signIn(String user) {
        return cookie(header(node.sendRaw(signInRequest(user, user + "-password")), "Set-Cookie"));
    }

    private Optional<HttpHeader> signInAtProvider(String subject, String name, String... groups) {
        SignIn signIn = new UserAuthenticator(node.system, USERS.settings(), node.ports).sessions();
        NamedUser user = new NamedUser(SampleUsers.ISSUER, subject, name, List.of(groups));
        return TestNode.await(signIn.startSession(user, HttpRequest.GET("/"))).map(NamedUsersTest::cookie);
    }

    private static HttpHeader cookie(String setCookie) {
        return RawHeader.create("Cookie", setCookie.substring(0, setCookie.indexOf(';')));
    }

    private static String header(HttpResponse response, String name) {
        return response.getHeader(name).orElseThrow().value();
    }

    private TestNode.Response get(String path, HttpHeader credentials) {
        return node.send(HttpRequest.GET(path).addHeader(credentials));
    }

    private int readStatus(HttpHeader credentials) {
        return get("/api/clusters", credentials).status();
    }

    private int delete(String path, HttpHeader credentials) {
        return node.send(HttpRequest.DELETE(path).addHeader(credentials)).status();
    }

    private TestNode.Response postToken(HttpHeader credentials, String fields) {
        return node.send(HttpRequest.POST("/api/v2/tokens")
                .addHeader(credentials)
                .withEntity(("{'name':'ci'," + fields + "}").replace('\'', '"')));
    }

    private List<String> tokenIds(HttpHeader credentials) {
        return get("/api/v2/tokens", credentials).json().findValuesAsText("id");
    }

    private String storedState() {
        return new String(StateCodec.encode(node.log.state()), StandardCharsets.ISO_8859_1);
    }

    @Test
    void aSessionNamesThePersonUntilItExpires() {
        JsonNode anonymous = node.get("/api/v2/session").json();
        assertThat(anonymous.at("/signIn/isRequired").asBoolean()).isTrue();
        assertThat(anonymous.path("grants")).isEmpty();

        HttpHeader cookie = signIn("shop-operator");
        JsonNode session = get("/api/v2/session", cookie).json();
        assertThat(session.path("user").asText()).isEqualTo("shop-operator");
        assertThat(session.path("grants")).hasToString("[{\"role\":\"operator\",\"clusters\":[\"shop\"]}]");
        assertThat(get(SHOP_CHANGE, cookie).status()).isEqualTo(200);
        assertThat(get("/api/v2/audit", cookie).body()).contains("begin-downtime", "sign-in", "\"shop-operator\"");
        assertThat(storedState()).doesNotContain("shop-operator-password");

        node.advanceClock(SampleUsers.SESSION_LIFETIME.minusSeconds(1));
        assertThat(readStatus(cookie)).isEqualTo(200);
        node.advanceClock(Duration.ofSeconds(1));
        assertThat(readStatus(cookie)).isEqualTo(401);
        assertThat(get("/api/v2/session", cookie).json().path("user").asText()).isEmpty();
    }

    @Test
    void theCookieIsHiddenFromScriptsAndOtherSites() {
        HttpRequest request = signInRequest("admin", "admin-password");

        assertThat(header(node.sendRaw(request), "Set-Cookie"))
                .contains("HttpOnly", "SameSite=Strict")
                .doesNotContain("Secure");
        assertThat(header(
                        node.sendRaw(request.addHeader(RawHeader.create("X-Forwarded-Proto", "https"))), "Set-Cookie"))
                .contains("Secure");
        assertThat(node.send(request.addHeader(RawHeader.create("Sec-Fetch-Site", "cross-site")))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void staticFilesAreServedWithoutCredentialsAndNoResponseAsksForBasic() {
        assertThat(node.get("/").status()).isEqualTo(200);
        assertThat(node.get("/hraftd/raft/health").status()).isEqualTo(200);
        assertThat(node.get("/api/status").details().isNull()).isTrue();
        assertThat(get("/api/status", basic("viewer"))
                        .details()
                        .path("Hostname")
                        .asText())
                .isEqualTo("node1");
        assertThat(header(node.sendRaw(HttpRequest.GET("/api/v2/fleet")), "WWW-Authenticate"))
                .startsWith("Bearer");
    }

    @Test
    void aForgedOrMisdirectedCookieIsRefused() {
        String viewer = signIn("viewer").value();
        String admin = signIn("admin").value();
        String adminWithViewersSignature =
                admin.substring(0, admin.indexOf('.')) + viewer.substring(viewer.indexOf('.'));
        for (String value : List.of(
                adminWithViewersSignature,
                admin.substring(0, admin.indexOf('.') + 1),
                "quorate-session=",
                "quorate-session=%.%")) {
            assertThat(readStatus(RawHeader.create("Cookie", value))).isEqualTo(401);
        }
        assertThat(readStatus(bearer(admin.substring(admin.indexOf('=') + 1)))).isEqualTo(401);

        node.reload(new SampleUsers(USERS.roles(), USERS.passwordHashes(), "another installation's secret").settings());
        assertThat(readStatus(RawHeader.create("Cookie", admin))).isEqualTo(401);
    }

    @Test
    void signingOutEndsOnlyThatSession() {
        HttpHeader laptop = signIn("admin");
        HttpHeader phone = signIn("admin");

        assertThat(delete("/api/v2/session", laptop)).isEqualTo(204);

        assertThat(readStatus(laptop)).isEqualTo(401);
        assertThat(readStatus(phone)).isEqualTo(200);
    }

    @Test
    void aSignOutWithoutAQuorumAppliesAtOnceAndIsStoredLater() {
        node.log.loseQuorum();
        HttpHeader cookie = signIn("admin");
        assertThat(readStatus(cookie)).isEqualTo(200);

        assertThat(delete("/api/v2/session", cookie)).isEqualTo(204);
        assertThat(readStatus(cookie)).isEqualTo(401);

        node.log.becomeLeader(2);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> node.log.changeTypes().contains("EndSession"));
    }

    @Test
    void aReloadAppliesToSessionsTokensAndRememberedPasswords() {
        List<HttpHeader> allCredentials = List.of(
                signIn("operator"), basic("operator"), bearer(createToken(node, basic("operator"), "operator")));
        assertThat(allCredentials)
                .allMatch(credentials -> get(PAYMENTS_CHANGE, credentials).status() == 200);

        node.reload(USERS.withRole("operator", "admin:shop").settings());
        assertThat(allCredentials)
                .allMatch(credentials -> get(PAYMENTS_CHANGE, credentials).status() == 403);
        assertThat(allCredentials)
                .allMatch(credentials -> get(SHOP_CHANGE, credentials).status() == 200);

        node.reload(USERS.withPassword("operator", "new").settings());
        assertThat(allCredentials).extracting(this::readStatus).containsExactly(401, 401, 200);

        node.reload(USERS.without("operator").settings());
        assertThat(allCredentials).extracting(this::readStatus).containsOnly(401);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/api/v2/events", "/hraftd/watch"})
    void anEventStreamEndsWhenItsTokenIsRevoked(String path) {
        String token = createToken(node, basic("viewer"), "viewer");
        List<String> chunks = new CopyOnWriteArrayList<>();
        CompletableFuture<?> end = node.sendRaw(HttpRequest.GET(path).addHeader(bearer(token)))
                .entity()
                .getDataBytes()
                .runForeach(chunk -> chunks.add(chunk.utf8String()), node.system)
                .toCompletableFuture();
        await().atMost(Duration.ofSeconds(60)).until(() -> !chunks.isEmpty());

        assertThat(delete("/api/v2/tokens/" + SampleUsers.idOf(token), basic("viewer")))
                .isEqualTo(204);
        publishUnanalyzed(node.readModel, Topologies.parse("added1 primary writable", TestNode.NOW));
        node.log.propose(new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of("added1", "v"))));

        TestNode.await(end);
        assertThat(chunks).noneMatch(chunk -> chunk.contains("added1"));
    }

    @Test
    void failedSignInsAreLimitedAndChangeNothing() {
        HttpHeader existingSession = signIn("admin");
        assertThat(readStatus(basic("admin"))).isEqualTo(200);
        int changeCount = node.log.proposedChanges().size();
        for (int i = 0; i < 5; i++) {
            assertThat(node.send(signInRequest("admin", "guess" + i)).status()).isEqualTo(401);
            assertThat(readStatus(basic("admin", "guess" + i))).isEqualTo(401);
        }

        HttpResponse limited = node.sendRaw(signInRequest("admin", "admin-password"));
        assertThat(limited.status().intValue()).isEqualTo(429);
        assertThat(header(limited, "Retry-After")).isEqualTo("60");
        assertThat(readStatus(basic("admin"))).isEqualTo(429);
        assertThat(node.log.proposedChanges()).hasSize(changeCount);
        assertThat(readStatus(existingSession)).isEqualTo(200);
        assertThat(readStatus(basic("viewer"))).isEqualTo(200);
        assertThat(get("/api/lb-check", basic("admin")).status()).isEqualTo(200);

        node.advanceClock(Duration.ofMinutes(1));
        assertThat(readStatus(basic("admin"))).isEqualTo(200);
    }

    @Test
    void aLeaderCheckWaitsForNoPasswordCheck() {
        for (int i = 0; i < 11; i++) {
            assertThat(get("/api/leader-check", basic("admin", "guess" + i)).status())
                    .isEqualTo(200);
        }

        assertThat(readStatus(basic("admin")))
                .as("checked guesses would have reached the limit")
                .isEqualTo(200);
    }

    @Test
    void theNodesAccountWorksOnlyWithBasicAndIsRateLimited() {
        HttpHeader account = basic(SampleUsers.NODE_ACCOUNT);
        assertThat(readStatus(account)).isEqualTo(200);
        assertThat(postToken(account, "'role':'viewer','expiresInSeconds':60").status())
                .isEqualTo(403);
        assertThat(node.send(signInRequest(SampleUsers.NODE_ACCOUNT, "nodes-password"))
                        .status())
                .isEqualTo(401);

        IntStream.range(0, 10).forEach(i -> readStatus(basic(SampleUsers.NODE_ACCOUNT, "guess" + i)));
        assertThat(readStatus(account)).isEqualTo(429);
    }

    @Test
    void aTokenIsShownOnceStoredAsADigestAndNamedInTheAudit() {
        TestNode.Response created =
                postToken(basic("admin"), "'role':'operator','clusters':['shop'],'expiresInSeconds':60");
        new OpenApiValidator(get("/api/v2/openapi.json", basic("admin")).json())
                .check("POST", "/api/v2/tokens", created.status(), created.contentType(), created.body());
        String token = created.json().path("token").asText();

        assertThat(created.json().path("expiresAt").asText())
                .isEqualTo(TestNode.NOW.plusSeconds(60).toString());
        assertThat(get(SHOP_CHANGE, bearer(token)).status()).isEqualTo(200);
        assertThat(get(PAYMENTS_CHANGE, bearer(token)).status()).isEqualTo(403);
        assertThat(delete("/api/v2/tokens/" + token, basic("admin"))).isEqualTo(404);
        assertThat(get("/api/v2/tokens", basic("admin")).body()).doesNotContain(token);
        assertThat(get("/api/v2/audit", basic("admin")).body()).contains("\"admin\"", "(API token ci)");
        assertThat(storedState()).doesNotContain(token.substring(token.length() - 64));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            viewer        | 'role':'operator','expiresInSeconds':60                              | 403
            operator      | 'role':'admin','clusters':['shop'],'expiresInSeconds':60             | 403
            shop-operator | 'role':'operator','expiresInSeconds':60                              | 403
            shop-operator | 'role':'operator','clusters':['shop','billing'],'expiresInSeconds':60 | 403
            shop-operator | 'role':'operator','clusters':['shop'],'expiresInSeconds':60          | 201
            shop-operator | 'role':'viewer','clusters':null,'expiresInSeconds':60                | 201
            admin         | 'role':'viewer','clusters':['shop'],'expiresInSeconds':60            | 400
            admin         | 'role':'operator','clusters':[],'expiresInSeconds':60                | 400
            admin         | 'role':'operator','clusters':['shop','shpo'],'expiresInSeconds':60   | 400
            admin         | 'role':'root','expiresInSeconds':60                                  | 400
            admin         | 'role':'admin'                                                       | 400
            admin         | 'role':'admin','expiresInSeconds':0                                  | 400
            admin         | 'role':'admin','expiresInSeconds':9223372036854775807                | 400
            """)
    void aNewTokenIsValidatedAndCannotExceedItsOwner(String user, String fields, int status) {
        assertThat(postToken(basic(user), fields).status()).isEqualTo(status);
        assertThat(tokenIds(basic("admin"))).hasSize(status == 201 ? 1 : 0);
    }

    @Test
    void aTokenCannotCreateAnother() {
        HttpHeader token = bearer(createToken(node, basic("admin"), "admin"));

        assertThat(postToken(token, "'role':'viewer','expiresInSeconds':60").status())
                .isEqualTo(403);
    }

    @Test
    void onlyTheOwnerAndAdminsListAndRevokeAToken() {
        String first = createToken(node, basic("operator"), "viewer");
        String secondId = SampleUsers.idOf(createToken(node, basic("operator"), "operator"));

        assertThat(tokenIds(basic("operator"))).hasSize(2);
        assertThat(tokenIds(basic("admin"))).hasSize(2);
        assertThat(tokenIds(bearer(first))).containsExactly(SampleUsers.idOf(first));
        assertThat(tokenIds(basic("shop-admin"))).isEmpty();
        assertThat(delete("/api/v2/tokens/" + secondId, basic("shop-admin"))).isEqualTo(404);
        assertThat(delete("/api/v2/tokens/" + secondId, bearer(first))).isEqualTo(404);
        assertThat(delete("/api/v2/tokens/" + secondId, basic("admin"))).isEqualTo(204);
        assertThat(tokenIds(basic("operator"))).containsExactly(SampleUsers.idOf(first));
    }

    @Test
    void aProvidersUserGetsNothingOfALocalUserWithTheSameName() {
        createToken(node, basic("admin"), "admin");

        assertThat(signInAtProvider("admin", "admin", "sales")).isEmpty();
        HttpHeader cookie = signInAtProvider("admin", "admin", "support").orElseThrow();
        assertThat(get(SHOP_CHANGE, cookie).status()).isEqualTo(403);
        assertThat(tokenIds(cookie)).isEmpty();
    }

    @Test
    void aTokenFollowsTheGroupsOfItsOwnersLatestSignIn() {
        HttpHeader token =
                bearer(createToken(node, signInAtProvider("42", "eva", "dba").orElseThrow(), "operator"));
        assertThat(get(SHOP_CHANGE, token).status()).isEqualTo(200);

        assertThat(signInAtProvider("42", "eva", "support")).isPresent();
        assertThat(get(SHOP_CHANGE, token).status()).isEqualTo(403);

        assertThat(signInAtProvider("42", "eva")).isEmpty();
        assertThat(readStatus(token)).isEqualTo(401);
    }

    @Test
    void aBackupHasNoTokensAndARestoreNeitherRevivesNorRemovesOne() throws IOException {
        String revoked = createToken(node, basic("admin"), "admin");
        byte[] backup = TestNode.await(
                        node.sendRaw(HttpRequest.GET("/api/v2/backup").addHeader(basic("admin")))
                                .entity()
                                .toStrict(60_000, node.system))
                .getData()
                .toArray();
        assertThat(Backup.read(new ByteArrayInputStream(backup))
                        .state()
                        .registrations()
                        .users())
                .isEmpty();
        assertThat(delete("/api/v2/tokens/" + SampleUsers.idOf(revoked), basic("admin")))
                .isEqualTo(204);
        String newer = createToken(node, basic("admin"), "admin");

        assertThat(node.send(HttpRequest.POST("/api/v2/restore?replace=true")
                                .addHeader(bearer(newer))
                                .withEntity(backup))
                        .status())
                .isEqualTo(200);

        assertThat(readStatus(bearer(revoked))).isEqualTo(401);
        assertThat(readStatus(bearer(newer))).isEqualTo(200);
    }

    @Test
    void aFormerPrimaryStillBelongsToItsCluster() {
        new PastRecoveries(node.log).addCompleted("old1:3306", "db1:3306");
        node.log.propose(new RecoveryChange.SetServerStatus(
                "u1", SampleServers.key("old1"), ServerStatus.Event.FENCE, TestNode.NOW, ""));
        publishUnanalyzed(node.readModel, Topologies.parse("old1 primary writable", TestNode.NOW));
        node.reload(USERS.withUser("billing-operator", "operator:billing").settings());

        for (String path : List.of(
                "/api/rejoin/old1/3306", "/api/ack-recovery/uid/u1?comment=c", "/api/release-fence/old1/3306")) {
            assertThat(get(path, basic("billing-operator")).status()).as(path).isEqualTo(403);
            assertThat(get(path, basic("shop-operator")).status()).as(path).isNotEqualTo(403);
        }
        assertThat(node.operations.requests).hasSize(1);
        assertThat(node.log.state().recoveries().serverStatuses().isFenced(SampleServers.key("old1")))
                .isFalse();
    }

    @Test
    void aReadOnlyNodeStillSignsUsersIn() {
        node.reload(HttpSettingsFixtures.withAuthentication(
                USERS.settings(), USERS.authentication(/* isReadOnly= */ true)));

        JsonNode session = get("/api/v2/session", signIn("admin")).json();

        assertThat(session.path("user").asText()).isEqualTo("admin");
        assertThat(session.path("mayWrite").asBoolean()).isFalse();
    }
}
