package io.quorate.app.cluster;

import static io.quorate.app.cluster.NodeConfigFile.jsonString;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.http.web.Browser;
import io.quorate.http.web.WebUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/single-sign-on.md with a real Keycloak, and signs in with Chromium. */
@Tag("long")
class KeycloakIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    @AutoClose
    private final Browser browser = Browser.open();

    private final WebUser user = new WebUser(browser);
    private final String guide = Files.readString(Path.of("docs/single-sign-on.md"));

    KeycloakIT() throws IOException {}

    @Test
    void aUserWhoFollowsTheGuideGetsTheRoleOfTheirGroup(@TempDir Path folder) throws IOException, InterruptedException {
        try (Keycloak keycloak = new Keycloak(folder);
                LoopbackNetwork network = new LoopbackNetwork(1);
                QuorateCluster cluster = QuorateCluster.of(network, NodeOptions.fromClasspath())) {
            ClusterNode node = cluster.nodes().get(0);
            String callback = webUi(node) + "/auth/oidc/callback";
            keycloak.createRealm();
            keycloak.create("groups", Map.of("name", "dba"));
            keycloak.create("groups", Map.of("name", "developers"));
            keycloak.create(
                    "groups/" + keycloak.create("groups", Map.of("name", "contractors")) + "/children",
                    Map.of("name", "dba"));
            keycloak.createUser("alice", "/dba");
            keycloak.createUser("bob", "/developers");
            String carol = keycloak.createUser("carol", "/contractors/dba");

            String client = keycloak.create(
                    "clients", Map.of("clientId", "quorate", "publicClient", false, "redirectUris", List.of(callback)));
            keycloak.addMapper(
                    client,
                    fromGuide("add a \\*\\*(.*?)\\*\\* mapper"),
                    fromGuide("Token Claim Name\\*\\* to `(.*?)`"));
            NodeConfigFile config = node.configFile();
            JSON.readTree(fromGuide("```json(.*?)```"))
                    .properties()
                    .forEach(setting ->
                            config.set(setting.getKey(), setting.getValue().toString()));
            config.set("SessionSecret", jsonString("0123456789abcdef0123456789abcdef"))
                    .set("OIDCIssuer", jsonString(keycloak.issuer()))
                    .set(
                            "OIDCClientSecret",
                            keycloak.read("clients/" + client + "/client-secret")
                                    .path("value")
                                    .toString())
                    .set("OIDCRedirectURL", jsonString(callback))
                    .set("OIDCTimeoutSeconds", "60");
            cluster.start();

            signIn(keycloak, node, "alice");
            assertSignedIn("alice", "admin");
            signIn(keycloak, node, "bob");
            assertSignedIn("bob", "viewer");
            signIn(keycloak, node, "carol");
            user.sees(".sign-in [data-error=no_role]");

            // The reference's recipe for realm roles.
            keycloak.create("roles", Map.of("name", "oncall"));
            keycloak.create("users/" + carol + "/role-mappings/realm", List.of(keycloak.read("roles/oncall")));
            keycloak.addMapper(client, "User Realm Role", "realm_access.roles");
            config.set("OIDCGroupsClaim", jsonString("realm_access.roles"))
                    .set("GroupRoles", "{\"oncall\": \"operator\"}");
            node.terminate();
            cluster.start();
            signIn(keycloak, node, "carol");
            assertSignedIn("carol", "operator");

            config.set("OIDCScopes", "[\"profile\", \"groups\"]");
            node.terminate();
            cluster.start();
            beginSignIn(keycloak, node);
            user.sees(".sign-in [data-error=provider_misconfigured]");
            user.eventually(() -> assertThat(node.logOutput()).contains("invalid_scope", "OIDCScopes"));
        }
    }

    private String fromGuide(String regex) {
        Matcher matcher = Pattern.compile(regex, Pattern.DOTALL).matcher(guide);
        assertThat(matcher.find()).as(regex).isTrue();
        return matcher.group(1);
    }

    private static String webUi(ClusterNode node) {
        return "http://" + node.httpAddress().getHostString() + ":"
                + node.httpAddress().getPort();
    }

    /** Starts without a session at Keycloak or Quorate. */
    private void beginSignIn(Keycloak keycloak, ClusterNode node) {
        for (String address :
                List.of(keycloak.issuer() + "/.well-known/openid-configuration", webUi(node) + "/api/status")) {
            browser.navigateTo(address);
            browser.deleteCookies();
        }
        browser.navigateTo(webUi(node) + "/");
        user.click("#sign-in-oidc");
    }

    private void signIn(Keycloak keycloak, ClusterNode node, String name) {
        beginSignIn(keycloak, node);
        user.sees("#kc-login");
        browser.type("#username", name);
        browser.type("#password", Keycloak.PASSWORD);
        user.click("#kc-login");
    }

    private void assertSignedIn(String name, String role) throws IOException {
        user.sees(".user-name", name);
        JsonNode session =
                JSON.readTree(browser.evaluateAsync("fetch('api/v2/session').then(response => response.text())"));
        assertThat(session.path("grants").findValuesAsText("role")).containsExactly(role);
    }
}
