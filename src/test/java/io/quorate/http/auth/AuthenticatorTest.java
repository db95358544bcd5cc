package io.quorate.http.auth;

import static io.quorate.http.HttpSettingsFixtures.withAuthentication;
import static io.quorate.http.HttpSettingsFixtures.withUrlPrefix;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.audit.Audit;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.http.Authentication;
import io.quorate.http.Caller;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class AuthenticatorTest {

    private static final HttpRequest ANONYMOUS_REQUEST = HttpRequest.GET("/api/clusters");

    @TempDir
    Path etcDirectory;

    @BeforeEach
    void writePasswdAndGroupFiles() throws IOException {
        Files.writeString(etcDirectory.resolve("passwd"), "root:x:0:0::/:\nann:x:1000:50::/:\nbob:x:1001:60::/:\n");
        Files.writeString(etcDirectory.resolve("group"), "dba:x:50:\nops:x:70:carl,bob\n");
    }

    private Authenticator authenticator(
            Authentication.Method method, boolean readOnly, List<String> users, List<String> groups) {
        Authentication authentication =
                new Authentication(method, readOnly, "dba", "se:cret", "x-forwarded-user", users, groups);
        return new Authenticator(
                authentication,
                new UnixGroups(etcDirectory),
                new AccessTokens(
                        new FakeLog(),
                        InstantSource.fixed(TestNode.NOW),
                        Audit.NONE,
                        Optional.empty(),
                        HttpSettingsFixtures.onLoopback(0)));
    }

    private Authenticator authenticator(Authentication.Method method) {
        return authenticator(method, false, List.of(), List.of());
    }

    private static HttpRequest withBasicAuth(String user, String password) {
        String credentials =
                Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        return ANONYMOUS_REQUEST.addHeader(RawHeader.create("Authorization", "Basic " + credentials));
    }

    private static HttpRequest withForwardedUser(String user) {
        return ANONYMOUS_REQUEST.addHeader(RawHeader.create("X-Forwarded-User", user));
    }

    @Test
    void allowsWritesWhenAuthenticationIsOff() {
        assertThat(authenticator(Authentication.Method.NONE).caller(ANONYMOUS_REQUEST))
                .contains(new Caller("", true));
    }

    @Test
    void basicMethodRequiresThePasswordEvenForReads() {
        Authenticator authenticator = authenticator(Authentication.Method.BASIC);
        assertThat(authenticator.caller(ANONYMOUS_REQUEST)).isEmpty();
        assertThat(authenticator.caller(withBasicAuth("dba", "wrong"))).isEmpty();
        assertThat(authenticator.caller(withBasicAuth("readonly", "x"))).isEmpty();
        assertThat(authenticator.caller(ANONYMOUS_REQUEST.addHeader(RawHeader.create("Authorization", "Basic ???"))))
                .isEmpty();
        assertThat(authenticator.caller(withBasicAuth("dba", "se:cret"))).contains(new Caller("dba", true));
    }

    @Test
    void multiMethodAcceptsTheReadonlyUserWithAnyPassword() {
        Authenticator authenticator = authenticator(Authentication.Method.MULTI);
        assertThat(authenticator.caller(withBasicAuth("readonly", "anything"))).contains(new Caller("readonly", false));
        assertThat(authenticator.caller(withBasicAuth("dba", "se:cret"))).contains(new Caller("dba", true));
        assertThat(authenticator.caller(withBasicAuth("dba", "anything"))).isEmpty();
    }

    @Test
    void proxyMethodTakesTheUserFromACaseInsensitiveHeader() {
        Authenticator authenticator =
                authenticator(Authentication.Method.PROXY, false, List.of("ann"), List.of("ops", "dba"));
        assertThat(authenticator.caller(withForwardedUser("ann"))).contains(new Caller("ann", true));
        assertThat(authenticator.caller(withForwardedUser("bob"))).contains(new Caller("bob", true));
        assertThat(authenticator.caller(withForwardedUser("dora"))).contains(new Caller("dora", false));
        assertThat(authenticator.caller(ANONYMOUS_REQUEST)).contains(new Caller("", false));
    }

    @Test
    void proxyMethodChecksTheUsersPrimaryGroup() {
        Authenticator authenticator = authenticator(Authentication.Method.PROXY, false, List.of(), List.of("dba"));
        assertThat(authenticator.caller(withForwardedUser("ann"))).contains(new Caller("ann", true));
        assertThat(authenticator.caller(withForwardedUser("bob"))).contains(new Caller("bob", false));
    }

    @Test
    void proxyMethodLetsAnyCallerWriteIfTheUserListHasAWildcard() {
        Authenticator authenticator = authenticator(Authentication.Method.PROXY, false, List.of("*"), List.of());
        assertThat(authenticator.caller(ANONYMOUS_REQUEST)).contains(new Caller("", true));
    }

    @Test
    void readOnlyModeDeniesWrites() {
        for (Authentication.Method method : List.of(Authentication.Method.NONE, Authentication.Method.BASIC)) {
            Optional<Caller> caller =
                    authenticator(method, true, List.of(), List.of()).caller(withBasicAuth("dba", "se:cret"));
            assertThat(caller).contains(new Caller("", false));
        }
    }

    @Test
    void basicAndMultiMethodsProtectEveryPath() {
        for (Authentication.Method method : List.of(Authentication.Method.BASIC, Authentication.Method.MULTI)) {
            Authentication authentication =
                    new Authentication(method, false, "dba", "secret", "", List.of(), List.of());
            try (TestNode node = new TestNode(withAuthentication(HttpSettingsFixtures.onLoopback(0), authentication))) {
                for (String path : List.of(
                        "/", "/web/css/base.css", "/debug/vars", "/hraftd/key/x", "/api/lb-check", "/nothing")) {
                    HttpResponse response = node.sendRaw(HttpRequest.GET(path));
                    assertThat(response.status().intValue())
                            .as("%s %s", method, path)
                            .isEqualTo(401);
                    assertThat(response.getHeader("WWW-Authenticate").map(HttpHeader::value))
                            .contains("Basic realm=\"Authorization Required\"");
                }
                assertThat(node.send(withBasicAuth("dba", "secret").withUri("/debug/vars"))
                                .status())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void multiMethodRefusesWritesByTheReadonlyUser() {
        Authentication multiAuthentication =
                new Authentication(Authentication.Method.MULTI, false, "dba", "secret", "", List.of(), List.of());
        try (TestNode node =
                new TestNode(withAuthentication(HttpSettingsFixtures.onLoopback(0), multiAuthentication))) {
            HttpRequest readerRequest = withBasicAuth("readonly", "anything");
            assertThat(node.send(readerRequest).status()).isEqualTo(200);
            assertThat(node.send(readerRequest.withUri("/api/tag/db1/3306?tag=x"))
                            .body())
                    .isEqualTo("{\"Code\":\"ERROR\",\"Message\":\"Unauthorized\",\"Details\":null}");
            assertThat(node.send(withBasicAuth("dba", "secret").withUri("/api/tag/db1/3306?tag=x"))
                            .status())
                    .isEqualTo(200);
        }
    }

    /** These resources require write permission, because transactions and binlog events contain row data. */
    @Test
    void readonlyUserCannotReadBinlogContents() {
        Authentication multiAuthentication =
                new Authentication(Authentication.Method.MULTI, false, "dba", "secret", "", List.of(), List.of());
        try (TestNode node =
                new TestNode(withAuthentication(HttpSettingsFixtures.onLoopback(0), multiAuthentication))) {
            for (String resource : List.of("own-transactions", "last-executed-event", "log-event?text=x")) {
                HttpRequest readerRequest =
                        withBasicAuth("readonly", "anything").withUri("/api/v2/instances/db1:3306/" + resource);
                assertThat(node.send(readerRequest).status()).as(resource).isEqualTo(403);
            }
            HttpRequest writerRequest =
                    withBasicAuth("dba", "secret").withUri("/api/v2/instances/db1:3306/own-transactions");
            assertThat(node.send(writerRequest).status()).isEqualTo(200);
        }
    }

    @Test
    void readOnlyModeAppliesToTheProxyTokenAndMultiMethods() {
        assertThat(authenticator(Authentication.Method.PROXY, true, List.of("*"), List.of())
                        .caller(withForwardedUser("ann")))
                .contains(new Caller("", false));
        assertThat(authenticator(Authentication.Method.TOKEN, true, List.of(), List.of())
                        .caller(withBasicAuth("dba", "se:cret")))
                .contains(new Caller("", false));
        assertThat(authenticator(Authentication.Method.MULTI, true, List.of(), List.of())
                        .caller(withBasicAuth("dba", "se:cret")))
                .contains(new Caller("", false));
    }

    @Test
    void unknownMethodParsesAsNone() {
        assertThat(Authentication.Method.of("kerberos")).isEqualTo(Authentication.Method.NONE);
        assertThat(Authentication.Method.of("")).isEqualTo(Authentication.Method.NONE);
        assertThat(Authentication.Method.of("MULTI")).isEqualTo(Authentication.Method.MULTI);
    }

    public static HttpSettings readOnlySettings() {
        return withAuthentication(
                HttpSettingsFixtures.onLoopback(0),
                new Authentication(Authentication.Method.NONE, true, "", "", "", List.of(), List.of()));
    }

    @Test
    void returns401WithoutCredentialsAnd500WithoutWritePermission() {
        Authentication basicAuthentication =
                new Authentication(Authentication.Method.BASIC, true, "dba", "secret", "", List.of(), List.of());
        HttpSettings settings =
                withUrlPrefix(withAuthentication(HttpSettingsFixtures.onLoopback(0), basicAuthentication), "/orc");
        try (TestNode node = new TestNode(settings)) {
            TestNode.Response anonymousResponse = node.get("/orc/api/clusters");
            assertThat(anonymousResponse.status()).isEqualTo(401);
            assertThat(anonymousResponse.contentType()).isEqualTo("text/plain; charset=UTF-8");
            HttpRequest request = withBasicAuth("dba", "secret");
            assertThat(node.send(request.withUri("/orc/api/clusters")).status()).isEqualTo(200);
            assertThat(node.send(request.withUri("/api/clusters")).status()).isEqualTo(404);
            TestNode.Response refusedResponse = node.send(request.withUri("/orc/api/disable-global-recoveries"));
            assertThat(refusedResponse.status()).isEqualTo(500);
            assertThat(refusedResponse.body())
                    .isEqualTo("{\"Code\":\"ERROR\",\"Message\":\"Unauthorized\",\"Details\":null}");
        }
    }
}
