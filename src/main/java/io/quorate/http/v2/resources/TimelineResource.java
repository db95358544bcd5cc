package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.api.v2.LagHistoryDocument;
import io.quorate.api.v2.TimelineDocument;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.model.TimelineEntry;
import io.quorate.model.WallTime;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.NameLookup;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.timeline.Timeline;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What happened in a cluster: its timeline, and the history of its replication lag. */
record TimelineResource(FleetLookup fleet) {

    private static final QueryParameter SERVER = QueryParameter.text("server", "Only events that involve this server.");
    private static final QueryParameter USER = QueryParameter.text("user", "Only events that this user caused.");
    private static final QueryParameter FROM =
            QueryParameter.text("from", "Only events at or after this time, such as 2026-03-01T10:00:00Z.");
    private static final QueryParameter TO = QueryParameter.text("to", "Only events before this time.");

    /** The position of an entry in the timeline. Its text is the cursor. */
    private record Position(Instant at, TimelineEntry.Kind kind, long id) {

        static final Comparator<Position> NEWEST_FIRST = Comparator.comparing(Position::at)
                .thenComparing(Position::kind)
                .thenComparingLong(Position::id)
                .reversed();

        static Position of(TimelineEntry entry) {
            return new Position(entry.at(), entry.kind(), entry.id());
        }

        static Optional<Position> parse(String text) {
            String[] parts = text.split(" ", -1);
            if (!text.matches("\\S+ \\S+ \\d{1,18}")) {
                return Optional.empty();
            }
            return Arrays.stream(TimelineEntry.Kind.values())
                    .filter(kind -> kind.name().equals(parts[1]))
                    .findFirst()
                    .flatMap(kind -> parseTime(parts[0]).map(at -> new Position(at, kind, Long.parseLong(parts[2]))));
        }

        @Override
        public String toString() {
            return at + " " + kind + " " + id;
        }
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("timeline", "Audited changes, detections and recoveries of all clusters, newest first")
                        .takes(SERVER, USER, FROM, TO)
                        .returnsPage(TimelineDocument.class)
                        .handledBy(call -> page(call, timeline().ofFleet())),
                Endpoint.get(
                                "clusters/:cluster/timeline",
                                "A cluster's audited changes, detections and recoveries, newest first")
                        .takes(SERVER, USER, FROM, TO)
                        .returnsPage(TimelineDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::clusterTimeline),
                Endpoint.get("clusters/:cluster/lag", "The replication lag of a cluster's servers in the last hour")
                        .returns(LagHistoryDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::lag));
    }

    private Timeline timeline() {
        return new Timeline(fleet.view(), fleet.defaultPort());
    }

    private Reply clusterTimeline(Call call) {
        ClusterView cluster = fleet.cluster(call.path("cluster"));
        return page(call, timeline().ofCluster(cluster));
    }

    private Reply page(Call call, List<TimelineEntry> entries) {
        Optional<InstanceKey> server = call.query(SERVER.name()).map(text -> server(text, entries));
        Optional<String> user = call.query(USER.name());
        Instant from = time(call, FROM).orElse(Instant.MIN);
        Instant to = time(call, TO).orElse(Instant.MAX);
        List<TimelineEntry> matchingEntries = entries.stream()
                .filter(entry -> server.isEmpty() || entry.involves(server.get()))
                .filter(entry -> user.isEmpty()
                        || entry.user().filter(user.get()::equalsIgnoreCase).isPresent())
                .filter(entry -> !entry.at().isBefore(from) && entry.at().isBefore(to))
                .sorted(Comparator.comparing(Position::of, Position.NEWEST_FIRST))
                .toList();
        return Paging.page(
                call, matchingEntries, Position::of, Position.NEWEST_FIRST, Position::parse, TimelineDocument::of);
    }

    /** A forgotten server's name takes precedence over a monitored server whose name merely contains it. */
    private InstanceKey server(String text, List<TimelineEntry> entries) {
        InstanceKey key = fleet.parseKey(SERVER.name(), text);
        return entries.stream().anyMatch(entry -> entry.involves(key))
                ? key
                : NameLookup.resolveInstance(fleet.view(), key);
    }

    private static Optional<Instant> time(Call call, QueryParameter parameter) {
        return call.query(parameter.name())
                .map(text -> parseTime(text)
                        .map(WallTime::toNodeTime)
                        .orElseThrow(() -> Rejected.invalidParameter(
                                parameter.name(), text, "a time such as 2026-03-01T10:00:00Z")));
    }

    private static Optional<Instant> parseTime(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private Reply lag(Call call) {
        return Reply.of(LagHistoryDocument.of(
                fleet.cluster(call.path("cluster")).topology(),
                fleet.ports().readModel().lagHistory(),
                fleet.now()));
    }
}
