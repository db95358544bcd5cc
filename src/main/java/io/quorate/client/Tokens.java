package io.quorate.client;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates, lists and revokes API tokens. The nodes must run with {@code AuthenticationMethod} {@code users}. */
public final class Tokens {

    private static final String PATH = "v2/tokens";

    private final QuorateClient client;

    Tokens(QuorateClient client) {
        this.client = client;
    }

    /**
     * Creates a token that belongs to the caller and applies to all clusters.
     *
     * @param role {@code viewer}, {@code operator} or {@code admin}
     */
    public CompletableFuture<ApiToken.Created> create(String name, String role, Duration lifetime) {
        return create(request(name, role, lifetime));
    }

    /** Creates a token whose role is limited to the clusters with these aliases. */
    public CompletableFuture<ApiToken.Created> create(
            String name, String role, Duration lifetime, List<String> clusters) {
        ObjectNode request = request(name, role, lifetime);
        clusters.forEach(request.putArray("clusters")::add);
        return create(request);
    }

    private static ObjectNode request(String name, String role, Duration lifetime) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("name", name)
                .put("role", role)
                .put("expiresInSeconds", lifetime.toSeconds());
    }

    /** The request is sent only once, because a node cannot return the secret a second time. */
    private CompletableFuture<ApiToken.Created> create(ObjectNode request) {
        Call call = new Call("POST", PATH, Call.Repeat.NEVER, Call.newId(), Optional.of(JsonTree.text(request)));
        return client.call(call)
                .thenApply(answer -> new ApiToken.Created(
                        ApiToken.of(answer.value()),
                        answer.value().path("token").asText()));
    }

    /** The tokens that the caller may see. */
    public CompletableFuture<List<ApiToken>> all() {
        return client.call(Call.read(PATH))
                .thenApply(answer -> Fields.list(answer.value().path("items"), ApiToken::of));
    }

    /** @param id the token's {@link ApiToken#id}, not its secret */
    public CompletableFuture<Answer> revoke(String id) {
        return client.call(
                new Call("DELETE", ApiPath.of(PATH, id), Call.Repeat.UNDER_ITS_ID, Call.newId(), Optional.empty()));
    }
}
