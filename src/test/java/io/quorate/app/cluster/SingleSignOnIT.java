package io.quorate.app.cluster;

import static io.quorate.app.cluster.NodeConfigFile.jsonString;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.demo.sandbox.TcpRelay;
import io.quorate.http.web.Browser;
import io.quorate.http.web.WebUser;
import io.quorate.service.users.PasswordHashes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Signs in with Chromium through a real OpenID Connect provider. The browser reaches three nodes through a load
 * balancer, and the test chooses the node behind it.
 */
class SingleSignOnIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CLIENT_SECRET = "client+secret/with:symbols";
    private static final String LOCAL_PASSWORD = "local password";

    private final AtomicReference<InetSocketAddress> target = new AtomicReference<>();

    @AutoClose
    private final Browser browser = Browser.open();

    @AutoClose
    private final TcpRelay loadBalancer = new TcpRelay("127.0.0.1", 0, target::get);

    private final WebUser user = new WebUser(browser);

    /** A host name, so that the provider at 127.0.0.1 is another site for the browser's cookie rules. */
    private final String webUi = "http://quorate.test:" + loadBalancer.port();

    SingleSignOnIT() throws IOException {}

    @Test
    void aSignInWorksOnEveryNodeAndSurvivesALeaderChange() throws IOException {
        try (IdentityProvider provider = IdentityProvider.start(CLIENT_SECRET, webUi + "/auth/oidc/callback");
                LoopbackNetwork network = new LoopbackNetwork(3);
                QuorateCluster cluster = QuorateCluster.of(network, options(provider))) {
            ClusterNode firstLeader = cluster.start().leader();
            List<ClusterNode> followers = cluster.others(firstLeader);

            useNode(firstLeader);
            browser.navigateTo(webUi + "/#/nodes");
            user.click("#sign-in-oidc");
            user.click("#mallory");
            user.sees(".sign-in [data-error=no_role]");
            assertThat(setRecoveries(false)).isEqualTo("401");

            // One node begins the sign-in, and another receives the callback.
            user.click("#sign-in-oidc");
            user.sees("#alice");
            useNode(followers.get(0));
            user.click("#alice");
            user.sees(".user-name", "alice");
            user.sees(".nodes");

            for (ClusterNode node : cluster.nodes()) {
                useNode(node);
                assertSignedInAsOperator();
            }
            user.eventually(() -> assertThat(setRecoveries(false)).isEqualTo("200"));

            provider.stop();
            useNode(followers.get(0));
            firstLeader.kill();
            ClusterNode newLeader = cluster.awaitLeaderAmong(followers);
            useNode(cluster.others(firstLeader, newLeader).get(0));
            assertSignedInAsOperator();
            user.eventually(() -> assertThat(setRecoveries(true)).isEqualTo("200"));
            user.eventually(() -> assertThat(getJson("audit").path("items"))
                    .filteredOn(entry -> entry.path("by").asText().startsWith("alice@"))
                    .filteredOn(entry -> !entry.path("type").asText().equals("sign-in"))
                    .as("the changes before and after the leader change")
                    .hasSizeGreaterThanOrEqualTo(2));

            // A node starts while the provider is down, and accepts a local user.
            firstLeader.start();
            cluster.awaitHealthy();
            useNode(firstLeader);
            browser.navigateTo(webUi + "/");
            user.click("#sign-out");
            user.click("#sign-in-oidc");
            user.sees(".sign-in [data-error=provider_unavailable]");
            assertThat(send("POST", "session", "{user: 'root', password: '" + LOCAL_PASSWORD + "'}"))
                    .isEqualTo("200");
            assertThat(getJson("session").path("user").asText()).isEqualTo("root");

            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(node.logOutput()).doesNotContain(CLIENT_SECRET, "code=", "eyJ"));
        }
    }

    private NodeOptions options(IdentityProvider provider) {
        return NodeOptions.fromClasspath()
                .with("AuthenticationMethod", jsonString("users"))
                .with("SessionSecret", jsonString("0123456789abcdef0123456789abcdef"))
                .with("Users", "{\"root\": " + jsonString(PasswordHashes.hash(LOCAL_PASSWORD, 4)) + "}")
                .with("UserRoles", "{\"root\": \"admin\"}")
                .with("GroupRoles", "{\"dba\": \"operator\"}")
                .with("OIDCIssuer", jsonString(provider.issuer()))
                .with("OIDCClientID", jsonString("quorate"))
                .with("OIDCClientSecret", jsonString(CLIENT_SECRET))
                .with("OIDCRedirectURL", jsonString(webUi + "/auth/oidc/callback"))
                .with("OIDCScopes", "[\"profile\", \"groups\"]")
                .with("OIDCTimeoutSeconds", "60");
    }

    private void useNode(ClusterNode node) {
        target.set(node.httpAddress());
        loadBalancer.closeOpenConnections();
    }

    private void assertSignedInAsOperator() {
        user.eventually(() -> {
            JsonNode session = getJson("session");
            assertThat(session.path("user").asText()).isEqualTo("alice");
            assertThat(session.path("grants").findValuesAsText("role")).containsExactly("operator");
        });
    }

    /** Returns the response's status. */
    private String setRecoveries(boolean isEnabled) {
        return send("PUT", "recoveries/settings", "{isEnabled: " + isEnabled + "}");
    }

    /** Sends the value of a JavaScript expression from the page, and returns the response's status. */
    private String send(String method, String path, String body) {
        return browser.evaluateAsync("""
                fetch('api/v2/%s', {method: '%s', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(%s)})
                    .then(response => response.status)""".formatted(path, method, body));
    }

    private JsonNode getJson(String path) throws IOException {
        String body = browser.evaluateAsync("fetch('api/v2/" + path + "').then(response => response.text())");
        assertThat(body).startsWith("{");
        return JSON.readTree(body);
    }
}
