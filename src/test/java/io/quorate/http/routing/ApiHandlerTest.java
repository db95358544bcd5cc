package io.quorate.http.routing;

import static io.quorate.http.HttpSettingsFixtures.withTransport;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.TestNode;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the behavior that all endpoints share. */
class ApiHandlerTest {

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = new TestNode();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void returnsJsonWithOrchestratorsContentType() {
        TestNode.Response response = node.get("/api/lb-check");
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.contentType()).isEqualTo("application/json; charset=UTF-8");
        assertThat(response.body()).isEqualTo("\"OK\"");
    }

    @Test
    void unknownPathReturnsOrchestrators404() {
        TestNode.Response response = node.get("/api/nothing-here");
        assertThat(response.status()).isEqualTo(404);
        assertThat(response.contentType()).isEqualTo("text/plain; charset=UTF-8");
        assertThat(response.body()).isEqualTo("404 page not found\n");
    }

    @ParameterizedTest
    @CsvSource({
        "/api/health/,200",
        "/api/downtimed/,200",
        "/api/problems/,200",
        "/api//health,404",
        "/api/,404",
        "/api,404",
        "/api/instance//3306,404"
    })
    void acceptsATrailingSlashButNoEmptySegment(String path, int status) {
        assertThat(node.get(path).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"GET,200", "POST,200", "HEAD,200", "PUT,404", "DELETE,404", "PATCH,404"})
    void acceptsOnlyGetPostAndHead(String method, int status) {
        HttpRequest request = HttpRequest.create("/api/clusters")
                .withMethod(HttpMethods.lookup(method).orElseThrow());
        assertThat(node.sendRaw(request).status().intValue()).isEqualTo(status);
    }

    @Test
    void headRequestChangesNothing() {
        int proposalCountBefore = node.log.proposedChanges().size();
        HttpResponse response = node.sendRaw(
                HttpRequest.create("/api/disable-global-recoveries").withMethod(HttpMethods.HEAD));
        assertThat(response.status().intValue()).isEqualTo(404);
        assertThat(node.log.proposedChanges()).hasSize(proposalCountBefore);
    }

    @ParameterizedTest
    @CsvSource({
        "/api/begin-downtime/db1/3306/me/why?dryRun=true",
        "/api/forget/db1/3306?dryRun=%74rue",
        "/api/submit-masters-to-kv-stores?x=1&dryRun=true",
    })
    void refusesDryRunWhereItIsUnsupported(String path) {
        int proposalCountBefore = node.log.proposedChanges().size();
        TestNode.Response response = node.get(path);
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.json().path("Message").asText()).endsWith("nothing was done");
        assertThat(node.log.proposedChanges()).hasSize(proposalCountBefore);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/api/instance/db1/x | Invalid port: x is not a number between 0 and 65535",
                "/api/instance/db1/99999 | Invalid port: 99999 is not a number between 0 and 65535",
                "/api/instance/nobody/3306 | Cannot read instance: nobody:3306 is not known",
                "/api/instance/%20/3306 | Empty hostname: expected host/port",
                "/api/instance/bad.host/3306 | Cannot resolve bad.host: no such host",
                "/api/cluster/nothing | Unable to determine cluster name: no cluster, alias or known server is called 'nothing'",
                "/api/discover/down1/3306 | Cannot read down1:3306: connection refused",
                "/api/discover/ignored1/3306 | Discovery of ignored1:3306 is skipped: an ignore filter of the configuration matches it",
                "/api/discover/_/3306 | Invalid instance: _:3306; expected a host name and a port above 0",
                "/api/forget/nobody/3306 | Cannot forget nobody:3306: it is not known",
                "/api/ack-all-recoveries | No acknowledge comment given: add ?comment=",
                "/api/begin-downtime/db1/3306/me/why/soon | Cannot parse simple time: 'soon'; expected a number followed by one of s, m, h, d, w",
                "/api/register-candidate/db1/3306/must | Invalid promotion rule: 'must' is not supported; expected prefer, neutral, prefer_not or must_not",
                "/api/untag-all?tag=role | untag-all needs a tag with its value, as name=value; got 'role'",
                "/api/tagged | No tag given: expected tag=name or tag=name=value",
                "/api/raft-state | raft-state: not running with raft setup",
                "/api/discovery-metrics-raw/x | Invalid seconds: 'x' is not a whole number",
            })
    void reportsErrorsInTheV1Envelope(String path, String message) {
        TestNode.Response response = node.get(path);
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.json().get("Code").asText()).isEqualTo("ERROR");
        assertThat(response.json().get("Message").asText()).endsWith(message);
        assertThat(response.json().has("Details")).isTrue();
    }

    @Test
    void requiresPostForChangesWhenConfigured() {
        HttpSettings settings = withTransport(
                HttpSettingsFixtures.onLoopback(0),
                new HttpSettings.Transport(Optional.empty(), Optional.empty(), /* allowsMutationsByGet= */ false));
        try (TestNode postOnlyNode = new TestNode(settings)) {
            HttpRequest tagRequest = HttpRequest.GET("/api/tag/db1/3306?tag=x");
            HttpResponse refusedResponse = postOnlyNode.sendRaw(tagRequest);
            assertThat(refusedResponse.status().intValue()).isEqualTo(405);
            assertThat(refusedResponse.getHeader("Allow").map(Object::toString)).contains("Allow: POST");
            assertThat(postOnlyNode.send(tagRequest).json().get("Message").asText())
                    .isEqualTo("Changes require POST: HTTPMutationsByGet is off on this node");
            assertThat(postOnlyNode.log.proposedChanges()).isEmpty();
            assertThat(postOnlyNode
                            .send(tagRequest.withMethod(HttpMethods.POST))
                            .status())
                    .isEqualTo(200);
            assertThat(postOnlyNode.get("/api/clusters").status()).isEqualTo(200);
        }
    }

    @Test
    void compressesWhenTheClientAcceptsGzip() {
        HttpRequest request = HttpRequest.GET("/api/all-instances");
        assertThat(node.sendRaw(request).getHeader("Content-Encoding")).isEmpty();
        HttpResponse compressedResponse =
                node.sendRaw(request.addHeader(RawHeader.create("Accept-Encoding", "deflate, gzip")));
        assertThat(compressedResponse.getHeader("Content-Encoding"))
                .map(Object::toString)
                .contains("Content-Encoding: gzip");
    }
}
