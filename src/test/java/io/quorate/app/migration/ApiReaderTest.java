package io.quorate.app.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.quorate.client.Credentials;
import io.quorate.config.keys.Values;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.service.api.v2.ImportRequest;
import io.quorate.service.imports.ImportPlan;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiReaderTest {
    private final SampleBackend sample = SampleBackend.withPlaceholderHosts();
    private final Map<String, String> routes = new java.util.concurrent.ConcurrentHashMap<>();

    private void stubRoutes(boolean isHam4db, int offsetMinutes) throws IOException {
        String json = Files.readString(Path.of("src/test/resources/migration/api.json"))
                .replace("{past}", SampleBackend.timestamp(sample.past.plusSeconds(60L * offsetMinutes)))
                .replace("{future}", SampleBackend.timestamp(sample.future.plusSeconds(60L * offsetMinutes)))
                .replace("{type}", isHam4db ? "mysql/" : "");
        JsonNode responses = new ObjectMapper()
                .readTree(
                        isHam4db
                                ? json.replace("all-instances", "mysql/search/:")
                                        .replace("\"Details", "\"Detail")
                                : json);
        responses
                .fieldNames()
                .forEachRemaining(
                        path -> routes.put("/api/" + path, responses.path(path).toString()));
    }

    private ImportRequest read(String password) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String body = routes.getOrDefault(exchange.getRequestURI().getPath(), "");
            boolean isAuthorized = Credentials.basic("dba", "right-secret")
                    .value()
                    .equals(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(!isAuthorized ? 401 : body.isEmpty() ? 404 : 200, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        try {
            return ApiReader.read(
                    new SourceApi(
                            HttpClient.newHttpClient(),
                            "http://dba:" + password + "@127.0.0.1:"
                                    + server.getAddress().getPort() + "/api/",
                            Optional.empty()),
                    sample.now);
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "false, -480", "true, 345"})
    void readsOrchestratorAndHam4dbInAnyTimeZone(boolean isHam4db, int offsetMinutes) throws IOException {
        stubRoutes(isHam4db, offsetMinutes);
        ImportRequest request = read("right-secret");
        FakeLog log = new FakeLog();
        ImportPlan.of(request, /* replace= */ false, log.state(), Values.DEFAULTS, sample.now)
                .commit(log);
        sample.assertImported(log.state());
        assertThat(request.source()).doesNotContain("secret");
    }

    @Test
    void theErrorForAWrongPasswordDoesNotRevealThePassword() {
        assertThatThrownBy(() -> read("wrong-secret"))
                .isInstanceOf(SourceException.class)
                .hasMessageContaining("ORCHESTRATOR_AUTH_USER")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource({
        "bulk-promotion-rules, <html>",
        "bulk-promotion-rules, {}",
        "bulk-promotion-rules, ''",
        "check-global-recoveries, {}"
    })
    void failsOnAnUnexpectedResponseInsteadOfTreatingItAsEmpty(String route, String body) throws IOException {
        stubRoutes(/* isHam4db= */ false, 0);
        routes.put("/api/" + route, body);
        assertThatThrownBy(() -> read("right-secret")).isInstanceOf(SourceException.class);
    }
}
