package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ScriptedClient.Result;
import io.quorate.client.JsonTree;
import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import io.quorate.client.ScriptedNode.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands {@code tokens} and {@code whoami}, and how the client handles a token. */
class TokensTest {

    private static final String SECRET = "s3cr3t-value";
    private static final String TOKEN_FIELDS = """
            "id":"t1","name":"ci","owner":"alice","role":"operator","clusters":["shop","pay"],\
            "expiresAt":"2026-03-01T10:00:00Z\"""";

    @RegisterExtension
    final ScriptedClient client = new ScriptedClient();

    private Request lastRequest() {
        List<Request> requests = client.node.requests();
        return requests.get(requests.size() - 1);
    }

    @Test
    void createPrintsOnlyTheSecretOnStandardOutput() throws IOException {
        client.node.answer("v2/tokens", "{" + TOKEN_FIELDS + ",\"token\":\"" + SECRET + "\"}");

        Result result = client.run("tokens create ci --role operator --clusters shop,pay --expires 2h");

        assertThat(result.stdout()).isEqualTo(SECRET);
        assertThat(result.stderr()).contains("t1").doesNotContain(SECRET);
        assertThat(JsonTree.parse(lastRequest().body())).isEqualTo(JsonTree.parse("""
                {"name":"ci","role":"operator","clusters":["shop","pay"],"expiresInSeconds":7200}"""));
        assertThat(client.run("tokens create ci --output json").stdout()).contains(SECRET);
    }

    @Test
    void listsAndRevokesTokens() {
        client.node
                .answer("v2/tokens", "{\"items\":[{" + TOKEN_FIELDS + "}]}")
                .answer("v2/tokens/t1", Reply.json(204, ""));

        assertThat(client.run("tokens list").stdout())
                .isEqualTo("t1\tci\talice\toperator\tshop, pay\t2026-03-01 10:00:00");
        assertThat(client.run("tokens revoke t1").exitCode()).isZero();
        assertThat(lastRequest().method()).isEqualTo("DELETE");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tokens",
                "tokens create",
                "tokens list all",
                "tokens create ci --expires soon",
                "tokens create ci --clusters=",
                "tokens revoke t1 --dry-run",
                "tokens create ci --watch",
                "whoami --token t -b me:password"
            })
    void aUsageErrorSendsNothing(String commandLine) {
        assertThat(client.run(commandLine).exitCode()).isEqualTo(2);
        assertThat(client.node.requests()).isEmpty();
    }

    @Test
    void sendsAnApiTokenAsABearerAndAnAccessTokenAsACookie(@TempDir Path folder) throws IOException {
        client.variables.put("QUORATE_TOKEN", "public:secret");
        client.run("whoami");
        assertThat(lastRequest().header("Cookie")).contains("access-token=public:secret");

        client.variables.put("QUORATE_TOKEN", SECRET);
        client.variables.put("QUORATE_AUTH_USER", "me");
        client.run("whoami");
        assertThat(lastRequest().header("Authorization")).contains("Bearer " + SECRET);

        client.run("whoami --token-file " + Files.writeString(folder.resolve("token"), "from-file\n"));
        assertThat(lastRequest().header("Authorization")).contains("Bearer from-file");

        client.run("whoami -b me:secret");
        assertThat(lastRequest().header("Authorization")).contains("Basic bWU6c2VjcmV0");
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 403, 429})
    void aRefusalIsExplainedAndNotRetried(int status) {
        client.node.answer(
                "all-instances", Reply.json(status, "{\"detail\":\"the cause\",\"remedy\":\"The remedy.\"}"));

        Result result = client.run("all-instances");

        assertThat(result.exitCode()).isOne();
        assertThat(result.stderr()).contains("(" + status + "): the cause." + (status == 429 ? "" : " The remedy."));
        assertThat(client.node.requests()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "all-instances --token " + SECRET,
                "all-instances --token " + SECRET + "é",
                "all-instances --token-file " + SECRET,
                "all-instances --tokn=" + SECRET,
                "tokens revoke " + SECRET
            })
    void noErrorContainsTheToken(String commandLine) {
        client.node
                .answer("v2/tokens", "{\"items\":[]}")
                .script(request -> Reply.text(400, "Bad header: " + request.header("Authorization")));

        Result result = client.run(commandLine);

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.stdout() + result.stderr() + client.node.paths()).doesNotContain(SECRET);
    }

    @Test
    void sendsNoTokenToALeaderThatIsNotAConfiguredNode() {
        try (ScriptedNode leader = new ScriptedNode().script(SampleNode::answer)) {
            client.node
                    .script(SampleNode::answer)
                    .answer("status", Reply.ok("{\"RaftLeaderURI\":\"" + leader.address() + "\"}"));

            assertThat(client.run("raft-leader-hostname --token " + SECRET).stdout())
                    .isEqualTo("node1");
            assertThat(leader.requests().get(0).header("Authorization")).isEmpty();
        }
    }

    @Test
    void whoamiPrintsTheRolesOrFailsIfNotSignedIn() {
        client.node.answer("v2/session", """
                {"user":"alice","signIn":{"isRequired":true},
                 "grants":[{"role":"viewer","clusters":null},{"role":"operator","clusters":["shop"]}]}""");
        assertThat(client.run("whoami"))
                .isEqualTo(new Result(0, "alice\nviewer for all clusters\noperator for shop", ""));

        client.node.answer("v2/session", "{\"user\":\"\",\"signIn\":{\"isRequired\":true},\"grants\":[]}");
        assertThat(client.run("whoami").exitCode()).isOne();
    }
}
