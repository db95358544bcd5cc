package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Where the applications of a cluster connect. Each route is complete, and replaces the one before.
 *
 * @param isAuthoritative whether the leader has checked the route. If not, use it only for want of any other
 * @param epoch increases with each new leadership
 * @param sequence increases with each change within the epoch
 * @param primary the server for writes; empty until the leader has seen it writable
 * @param presumedPrimary the primary according to the latest probes, while {@code primary} is empty
 * @param successor the server that is about to be promoted. Logging in to it saves time; it must get no work yet
 * @param readers the servers for reads
 * @param fenced former primaries, which must not be used any more
 * @param hold how much longer new transactions on the primary wait; zero without a hold
 * @param draining report when the work that the route or the hold forbids has ended on these servers
 * @param aborted abort the work that the route or the hold forbids on these servers
 */
public record Route(
        boolean isAuthoritative,
        long epoch,
        long sequence,
        Optional<ServerKey> primary,
        Optional<ServerKey> presumedPrimary,
        Optional<ServerKey> successor,
        List<ServerKey> readers,
        List<ServerKey> fenced,
        Duration hold,
        List<ServerKey> draining,
        List<ServerKey> aborted) {

    public Route {
        readers = List.copyOf(readers);
        fenced = List.copyOf(fenced);
        draining = List.copyOf(draining);
        aborted = List.copyOf(aborted);
    }

    public boolean isOlderThan(Route other) {
        return epoch < other.epoch || (epoch == other.epoch && sequence < other.sequence);
    }

    static Route of(JsonNode document) {
        return new Route(
                document.path("authoritative").asBoolean(),
                document.path("epoch").asLong(),
                document.path("sequence").asLong(),
                Fields.text(document.path("primary")).map(ServerKey::parse),
                Fields.text(document.path("presumedPrimary")).map(ServerKey::parse),
                Fields.text(document.path("successor")).map(ServerKey::parse),
                servers(document.path("readers")),
                servers(document.path("fenced")),
                Duration.ofMillis(document.path("holdMilliseconds").asLong()),
                servers(document.path("draining")),
                servers(document.path("aborted")));
    }

    private static List<ServerKey> servers(JsonNode array) {
        return Fields.list(array, name -> ServerKey.parse(name.asText()));
    }
}
