package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.HostMatch;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.observe.readmodel.NameLookup;
import io.quorate.health.timeline.Timeline;
import io.quorate.health.timeline.TimelineCache;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.model.TimelineEntry;
import io.quorate.model.TimelineEntry.Position;
import io.quorate.model.WallTime;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.LagHistoryDocument;
import io.quorate.service.api.v2.TimelineDocument;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What happened in a cluster: its timeline, and the history of its replication lag. */
record TimelineResource(FleetLookup fleet, TimelineCache timelines) {

    private static final QueryParameter SERVER = QueryParameter.text("server", "Only events that involve this server.");
    private static final QueryParameter USER = QueryParameter.text("user", "Only events that this user caused.");
    private static final QueryParameter FROM =
            QueryParameter.text("from", "Only events at or after this time, such as 2026-03-01T10:00:00Z.");
    private static final QueryParameter TO = QueryParameter.text("to", "Only events before this time.");

    TimelineResource(FleetLookup fleet) {
        this(fleet, new TimelineCache(fleet.defaultPort()));
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("timeline", "Audited changes, detections and recoveries of all clusters, newest first")
                        .takes(SERVER, USER, FROM, TO)
                        .returnsPage(TimelineDocument.class)
                        .handledBy(this::fleetTimeline),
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

    private Reply fleetTimeline(Call call) {
        Timeline timeline = timelines.of(fleet.view());
        return page(call, timeline, timeline.ofFleet());
    }

    /** A former primary or lost replica stands for the cluster that it belongs to. */
    private Reply clusterTimeline(Call call) {
        ClusterView topology = fleet.of(call).cluster(call.path("cluster"));
        FleetView view = fleet.view();
        ClusterView cluster = LeftBehindServers.owningCluster(view, topology).orElse(topology);
        Timeline timeline = timelines.of(view);
        return page(call, timeline, timeline.ofCluster(cluster.name()));
    }

    private Reply page(Call call, Timeline timeline, List<TimelineEntry> entries) {
        return Paging.page(
                call,
                matching(call, entries),
                TimelineEntry::position,
                Position.NEWEST_FIRST,
                TimelineResource::parsePosition,
                entry -> TimelineDocument.of(entry, timeline.writeOutageOf(entry)));
    }

    private List<TimelineEntry> matching(Call call, List<TimelineEntry> entries) {
        if (Stream.of(SERVER, USER, FROM, TO)
                .allMatch(filter -> call.query(filter.name()).isEmpty())) {
            return entries;
        }
        Optional<InstanceKey> server = call.query(SERVER.name()).map(text -> server(text, entries));
        Optional<String> user = call.query(USER.name());
        Instant from = time(call, FROM).orElse(Instant.MIN);
        Instant to = time(call, TO).orElse(Instant.MAX);
        return entries.stream()
                .filter(entry -> server.isEmpty() || entry.involves(server.get()))
                .filter(entry -> user.isEmpty()
                        || entry.user().filter(user.get()::equalsIgnoreCase).isPresent())
                .filter(entry -> !entry.at().isBefore(from) && entry.at().isBefore(to))
                .toList();
    }

    private static Optional<Position> parsePosition(String text) {
        String[] parts = text.split(" ", -1);
        if (!text.matches("\\S+ \\S+ \\d{1,18}")) {
            return Optional.empty();
        }
        return Arrays.stream(TimelineEntry.Kind.values())
                .filter(kind -> kind.name().equals(parts[1]))
                .findFirst()
                .flatMap(kind -> parseTime(parts[0]).map(at -> new Position(at, kind, Long.parseLong(parts[2]))));
    }

    /** A forgotten server's name takes precedence over a monitored server whose name merely contains it. */
    private InstanceKey server(String text, List<TimelineEntry> entries) {
        InstanceKey key = fleet.parseKey(SERVER.name(), text);
        return entries.stream().anyMatch(entry -> entry.involves(key))
                ? key
                : NameLookup.resolveInstance(fleet.view(), key, HostMatch.SUBSTRING);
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
                fleet.of(call).cluster(call.path("cluster")).topology(),
                fleet.ports().readModel().lagHistory(),
                fleet.now()));
    }
}
