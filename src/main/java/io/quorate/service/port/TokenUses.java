package io.quorate.service.port;

import io.quorate.model.users.ApiToken;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** When this node last received each API token. Kept in memory only, so that a request writes nothing to the log. */
public final class TokenUses {

    public record Use(ApiToken token, Instant at) {}

    private final Map<String, Use> lastUses = new ConcurrentHashMap<>();

    public void record(ApiToken token, Instant now) {
        lastUses.put(token.id(), new Use(token, now));
    }

    /** Finds a token even after the log has dropped it. */
    public Optional<ApiToken> token(String id) {
        return Optional.ofNullable(lastUses.get(id)).map(Use::token);
    }

    /** Forgets the other uses, and returns those that remain. */
    public List<Use> retain(Predicate<Use> isRelevant) {
        lastUses.values().removeIf(isRelevant.negate());
        return List.copyOf(lastUses.values());
    }
}
