package io.quorate.app.migration;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.client.Credentials;
import io.quorate.client.Endpoints;
import io.quorate.client.TransportFailure;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** GET requests to a running orchestrator or ham4db. */
public final class SourceApi {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final HttpClient client;
    private final String baseUrl;
    private final Optional<Credentials> credentials;

    /** @param credentials the default credentials; a user name and password in the URL take precedence */
    public SourceApi(HttpClient client, String url, Optional<Credentials> credentials) {
        this.client = client;
        this.baseUrl = Endpoints.withScheme(Endpoints.withoutPassword(url)).replaceFirst("(/api)?/*$", "") + "/api";
        this.credentials = Endpoints.credentials(url).or(() -> credentials);
    }

    String name() {
        return baseUrl;
    }

    static String encodeSegment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    JsonNode get(String path) {
        return find(path)
                .orElseThrow(() -> failure(path, "returned status 404; check the URL, including any URLPrefix"));
    }

    List<JsonNode> list(String path) {
        return elements(get(path));
    }

    /**
     * Returns the elements of a JSON array. A null or missing value counts as an empty array, because Go writes an
     * empty list as null.
     */
    static List<JsonNode> elements(JsonNode array) {
        if (!array.isArray() && !array.isNull() && !array.isMissingNode()) {
            throw new IllegalArgumentException("expected a JSON array, not " + array.getNodeType());
        }
        return StreamSupport.stream(array.spliterator(), false).toList();
    }

    /** Empty if the route does not exist. */
    Optional<JsonNode> find(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(baseUrl + "/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(TIMEOUT);
        credentials.ifPresent(auth -> request.header(auth.header(), auth.value()));
        try {
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 404) {
                return Optional.empty();
            }
            if (response.statusCode() == 401 || response.body().contains("\"Message\":\"Unauthorized\"")) {
                throw failure(
                        path,
                        "was not authorized; set ORCHESTRATOR_AUTH_USER and ORCHESTRATOR_AUTH_PASSWORD to an account with write access, and use the leader's URL");
            }
            if (response.statusCode() != 200) {
                throw failure(path, "returned status " + response.statusCode() + "; see that node's log");
            }
            return Optional.of(JSON.readValue(response.body(), JsonNode.class));
        } catch (JsonProcessingException e) {
            throw failure(path, "did not return JSON; check the URL");
        } catch (IOException e) {
            throw failure(path, "failed: " + TransportFailure.sentence(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(path, "was interrupted");
        }
    }

    private SourceException failure(String path, String problem) {
        return new SourceException(baseUrl, "GET " + path + " " + problem);
    }
}
