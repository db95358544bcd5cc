package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The description of an API token, without its secret.
 *
 * @param id identifies the token when it is revoked
 * @param role {@code viewer}, {@code operator} or {@code admin}
 * @param clusters the aliases of the clusters to which the role is limited; absent if the role applies to all clusters
 */
public record ApiToken(
        String id,
        String name,
        String owner,
        String role,
        Optional<List<String>> clusters,
        Optional<Instant> createdAt,
        Optional<Instant> expiresAt,
        JsonNode document) {

    /** A new token with its secret, which no later request returns. {@link #toString} omits the secret. */
    public record Created(ApiToken token, String secret) {

        @Override
        public String toString() {
            return token + " (secret hidden)";
        }
    }

    static ApiToken of(JsonNode json) {
        JsonNode withoutSecret =
                json instanceof ObjectNode fields ? fields.deepCopy().without("token") : json;
        return new ApiToken(
                json.path("id").asText(),
                json.path("name").asText(),
                json.path("owner").asText(),
                json.path("role").asText(),
                Optional.of(json.path("clusters")).filter(JsonNode::isArray).map(Fields::texts),
                Fields.time(json.path("createdAt")),
                Fields.time(json.path("expiresAt")),
                withoutSecret);
    }
}
