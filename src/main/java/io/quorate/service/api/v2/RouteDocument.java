package io.quorate.service.api.v2;

import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.Announcement;
import java.util.List;
import java.util.Optional;

@ApiDoc("Where the JDBC drivers of a cluster connect. Servers are written as host:port, or [IPv6]:port.")
public record RouteDocument(
        @ApiDoc("Whether the leader has checked the route. If not, use it only for want of any other.")
        boolean authoritative,

        @ApiDoc("Increases with each new leadership.") long epoch,

        @ApiDoc("Increases with each change within the epoch.")
        long sequence,

        @ApiDoc("The server for writes; null until the leader has seen it writable.")
        Optional<String> primary,

        @ApiDoc("The primary according to the latest probes, while primary is null.")
        Optional<String> presumedPrimary,

        @ApiDoc("The server that is about to be promoted, or null. Logging in to it saves time; send it no work yet.")
        Optional<String> successor,

        @ApiDoc("The servers for reads.") List<String> readers,

        @ApiDoc("Former primaries, which must not be used any more.")
        List<String> fenced,

        @ApiDoc("How much longer new transactions on the primary wait; 0 without a hold.")
        long holdMilliseconds,

        @ApiDoc("Report when the work that the route or the hold forbids has ended on these servers.")
        List<String> draining,

        @ApiDoc("Abort the work that the route or the hold forbids on these servers.")
        List<String> aborted) {

    public static RouteDocument of(Announcement announcement) {
        return new RouteDocument(
                announcement.isAuthoritative(),
                announcement.epoch(),
                announcement.sequence(),
                announcement.primary().map(InstanceKey::toUriAuthority),
                announcement.presumedPrimary().map(InstanceKey::toUriAuthority),
                announcement.successor().map(InstanceKey::toUriAuthority),
                names(announcement.readers()),
                names(announcement.fenced()),
                announcement.hold().toMillis(),
                names(announcement.draining()),
                names(announcement.aborted()));
    }

    private static List<String> names(List<InstanceKey> servers) {
        return servers.stream().map(InstanceKey::toUriAuthority).toList();
    }
}
