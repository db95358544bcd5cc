package io.quorate.adapters.kv.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.adapters.kv.HttpStoreClient;
import io.quorate.adapters.kv.HttpStoreClient.Response;
import io.quorate.adapters.kv.StoreException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A client for etcd's JSON API (its gRPC gateway). It tries the member that responded last, then the others, and logs
 * in if a user is configured. Not thread-safe.
 */
final class EtcdGateway {

    private final EtcdSettings settings;
    private final HttpStoreClient http;
    private int preferredMember;
    private Optional<String> token = Optional.empty();

    EtcdGateway(EtcdSettings settings) {
        this.settings = settings;
        this.http = new HttpStoreClient(settings.tls());
    }

    /** Returns the response body. The request may be sent more than once, so repeating it must be safe. */
    JsonNode call(String path, ObjectNode body) throws StoreException {
        if (token.isEmpty() && !settings.user().isEmpty()) {
            token = Optional.of(requestNewToken());
        }
        Response response = post(path, body);
        // A token can expire or be lost in a restart of etcd, and a JWT token becomes invalid when any user or role
        // changes. The status and text of the error differ by cause and version, so every refusal gets one retry with a
        // new token.
        if (!response.isOk() && !settings.user().isEmpty()) {
            token = Optional.of(requestNewToken());
            response = post(path, body);
        }
        if (!response.isOk()) {
            throw new StoreException("etcd refused the request: " + describeError(response));
        }
        return response.body();
    }

    private static String describeError(Response errorResponse) {
        return errorResponse.excerpt()
                + (errorResponse.text().contains("CommonName") ? ". " + EtcdSettings.COMMON_NAME_HINT : "");
    }

    private String requestNewToken() throws StoreException {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("name", settings.user()).put("password", settings.password().reveal());
        token = Optional.empty();
        Response response = post("/v3/auth/authenticate", body);
        String newToken = response.body().path("token").asText("");
        if (!response.isOk() || newToken.isEmpty()) {
            throw new StoreException(
                    "etcd authentication failed for " + settings.user() + ": " + describeError(response));
        }
        return newToken;
    }

    private Response post(String path, ObjectNode body) throws StoreException {
        List<String> failures = new ArrayList<>();
        int memberCount = settings.endpoints().size();
        for (int i = 0; i < memberCount; i++) {
            int member = (preferredMember + i) % memberCount;
            URI uri = settings.endpoints().get(member).resolve(path);
            try {
                Map<String, String> headers =
                        token.map(t -> Map.of("Authorization", t)).orElse(Map.of());
                Response response = http.send("POST", uri, headers, Optional.of(body));
                if (response.status() < 500 || i == memberCount - 1) {
                    preferredMember = member;
                    return response;
                }
                failures.add(uri.getAuthority() + " returned a server error: " + response.excerpt());
            } catch (StoreException e) {
                failures.add(String.valueOf(e.getMessage()));
            }
        }
        throw new StoreException(String.join("; ", failures));
    }
}
