package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.ClusterChange;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoliciesOverHttpTest {

    private static final String POLICY_PATH = "clusters/shop/policy";

    private TestNode node;
    private OpenApiValidator openApiValidator;

    @BeforeEach
    void start() {
        node = new TestNode();
        openApiValidator = new OpenApiValidator(node.get("/api/v2/openapi.json").json());
        node.log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>()));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private TestNode.Response send(String method, String target, String body, String ifMatch) {
        HttpRequest request = HttpRequest.create("/api/v2/" + target)
                .withMethod(HttpMethods.lookup(method).orElseThrow());
        request = body.isEmpty() ? request : request.withEntity(body);
        request = ifMatch.isEmpty() ? request : request.addHeader(RawHeader.create("If-Match", ifMatch));
        TestNode.Response response = node.send(request);
        openApiValidator.check(
                method, request.getUri().getPathString(), response.status(), response.contentType(), response.body());
        return response;
    }

    private TestNode.Response send(String method, String target, String body) {
        return send(method, target, body, "");
    }

    private static JsonNode setting(TestNode.Response response, String name) {
        for (JsonNode setting : response.json().path("settings")) {
            if (setting.path("name").asText().equals(name)) {
                return setting;
            }
        }
        throw new AssertionError("the setting " + name + " is missing from the response: " + response.body());
    }

    private static String valueAndSource(TestNode.Response response, String name) {
        JsonNode setting = setting(response, name);
        return setting.path("value").asText() + ", source: "
                + setting.path("source").asText();
    }

    @Test
    void changesApplyImmediatelyAndReportTheSourceOfEachSetting() {
        assertThat(valueAndSource(send("GET", POLICY_PATH, ""), "recoverPrimary"))
                .isEqualTo("false, source: default");
        TestNode.Response putResponse =
                send("PUT", POLICY_PATH, "{\"settings\":{\"recoverPrimary\":\"true\",\"relayLogs\":\"refuse\"}}");
        assertThat(putResponse.status()).as(putResponse.body()).isEqualTo(200);
        assertThat(valueAndSource(putResponse, "recoverPrimary")).isEqualTo("true, source: cluster");
        assertThat(send("GET", "clusters/c-1", "")
                        .json()
                        .path("recoversPrimary")
                        .asBoolean())
                .isTrue();

        TestNode.Response patchResponse =
                send("PATCH", POLICY_PATH, "{\"settings\":{\"recoverPrimary\":null,\"sameRegion\":\"true\"}}");
        assertThat(valueAndSource(patchResponse, "recoverPrimary")).isEqualTo("false, source: default");
        assertThat(valueAndSource(patchResponse, "relayLogs")).isEqualTo("refuse, source: cluster");
        assertThat(valueAndSource(patchResponse, "sameRegion")).isEqualTo("true, source: cluster");

        assertThat(send("DELETE", POLICY_PATH, "").status()).isEqualTo(204);
        assertThat(valueAndSource(send("GET", POLICY_PATH, ""), "relayLogs")).isEqualTo("wait, source: default");
    }

    @Test
    void dryRunAndStaleEtagChangeNothing() {
        String body = "{\"settings\":{\"sameRegion\":\"true\"}}";
        TestNode.Response dryRunResponse = send("PATCH", POLICY_PATH + "?dryRun=true", body);
        assertThat(valueAndSource(dryRunResponse, "sameRegion")).isEqualTo("true, source: cluster");
        assertThat(valueAndSource(send("GET", POLICY_PATH, ""), "sameRegion")).isEqualTo("false, source: default");

        String etag = node.sendRaw(HttpRequest.GET("/api/v2/" + POLICY_PATH))
                .getHeader("ETag")
                .map(HttpHeader::value)
                .orElseThrow();
        assertThat(send("PATCH", POLICY_PATH, body, etag).status()).isEqualTo(200);
        assertThat(send("PATCH", POLICY_PATH, body, etag).status()).isEqualTo(412);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "recoverPrimary|yes|'recoverPrimary' is 'yes'; expected true or false",
                "confirmationAttempts|0|expected a whole number of 1 or more",
                "tea|strong|there is no setting 'tea'; the valid settings are recoverPrimary",
                "hookSet|payments|defines no set",
            })
    void refusesUnknownSettingsAndInvalidValues(String name, String value, String expectedDetail) {
        TestNode.Response response = send("PATCH", POLICY_PATH, "{\"settings\":{\"" + name + "\":\"" + value + "\"}}");
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("detail").asText()).contains(expectedDetail);
    }

    @Test
    void refusesAnAliasThatAnotherClusterUses() {
        TestNode.Response response = send("PUT", "clusters/pay1:3306/alias", "{\"alias\":\"shop\"}");
        assertThat(response.status()).isEqualTo(409);
        assertThat(response.json().path("detail").asText()).contains("alias 'shop' belongs to db1:3306");
        assertThat(node.get("/api/set-cluster-alias/pay1:3306?alias=shop")
                        .json()
                        .path("Message")
                        .asText())
                .contains("The alias 'shop' belongs to db1:3306");
        assertThat(send("GET", "clusters/shop", "").json().path("name").asText())
                .isEqualTo("db1:3306");
    }

    @Test
    void refusesAPolicyForAnUnconfirmedCluster() {
        TestNode.Response response = send("PATCH", "clusters/pay1:3306/policy", "{\"settings\":{}}");
        assertThat(response.status()).isEqualTo(409);
        assertThat(response.json().path("detail").asText()).contains("not yet confirmed");
    }
}
