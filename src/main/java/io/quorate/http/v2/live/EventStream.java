package io.quorate.http.v2.live;

import akka.http.javadsl.model.HttpMethods;
import akka.util.ByteString;
import io.quorate.api.Json;
import io.quorate.api.RecoveryProgressJson;
import io.quorate.api.v2.ProblemCode;
import io.quorate.http.Answer;
import io.quorate.http.EventBuffers;
import io.quorate.http.Settings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.log.Leadership;
import io.quorate.model.DetectionRecord;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.model.WallTime;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetEvent;
import io.quorate.readmodel.ReadModel;
import io.quorate.service.Rejected;
import io.quorate.service.port.Ports;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * What happens, as server-sent events ({@code text/event-stream}) for any number of watching pages. Each event is
 * written once, whoever watches. A client that does not keep up is cut off when its buffer is full: it reconnects and
 * reads the fleet anew.
 */
public final class EventStream implements FleetEvent.Listener {

    private static final int BUFFER_BYTES = 8 * 1024 * 1024;
    private static final int MOST_CLIENTS = 500;

    /** Comes first: how soon to reconnect, and something to push the headers through proxies. */
    private static final ByteString GREETING = ByteString.fromString("retry: 1000\nevent: hello\ndata: {}\n\n");

    private final RecoveryProgressJson recoveries = new RecoveryProgressJson();
    private volatile Settings settings;
    private final Ports ports;
    private final EventBuffers buffers;
    private final Set<EventBuffers.Client> clients = ConcurrentHashMap.newKeySet();

    /** What was last told of each cluster: the same again is not told. */
    private final Map<String, Told> told = new ConcurrentHashMap<>();

    private record Told(ClusterView cluster, ByteString text) {}

    public EventStream(Settings settings, Ports ports, Executor threads) {
        this.buffers = new EventBuffers(BUFFER_BYTES, threads);
        this.settings = settings;
        this.ports = ports;
    }

    /** From the next event on. */
    public void goBy(Settings changed) {
        settings = changed;
    }

    /** Listens from now on. */
    public ReadModel.Subscription start() {
        return ports.readModel().subscribe(this::on);
    }

    public void addTo(EndpointTable table) {
        table.described(
                HttpMethods.GET,
                "v2/events",
                EndpointTable.Effect.READS,
                EndpointTable.Place.HERE,
                request -> CompletableFuture.completedFuture(open()));
    }

    private Answer open() {
        if (buffers.connections() >= MOST_CLIENTS) {
            throw new Rejected(ProblemCode.TOO_MANY_WATCHERS, MOST_CLIENTS + " clients are already watching events");
        }
        return Answer.raw(buffers.open(GREETING, this::beat, clients::add, clients::remove));
    }

    /** An event, not a comment: pages cannot see comments, and this is how they tell a quiet server from a lost one. */
    private ByteString beat() {
        return block(
                "heartbeat",
                ByteString.fromArrayUnsafe(Json.bytes(
                        named("now", WallTime.of(ports.clock().instant()).toString()))));
    }

    private void on(FleetEvent event) {
        if (clients.isEmpty()) {
            told.clear();
        } else {
            event.tell(this);
        }
    }

    @Override
    public void clusterChanged(ClusterView cluster) {
        tellCluster(cluster);
    }

    @Override
    public void clusterGone(String clusterName) {
        told.remove(clusterName);
        send("cluster-gone", named("name", clusterName));
    }

    @Override
    public void failureDetected(DetectionRecord detection) {
        send("detection", recoveries.detection(detection));
    }

    @Override
    public void recoveryStarted(RecoveryRecord recovery) {
        send("recovery-started", recoveries.of(recovery, List.of()));
    }

    @Override
    public void recoveryAdvanced(RecoveryRecord recovery, RecoveryStep step) {
        send("recovery-step", recoveries.step(recovery, step));
    }

    @Override
    public void recoveryEnded(RecoveryRecord recovery) {
        List<RecoveryStep> steps = ports.log().state().recoveries().stepsOf(recovery.uid());
        send("recovery-ended", recoveries.of(recovery, steps));
    }

    @Override
    public void notesChanged() {
        ports.readModel().view().clusters().stream().filter(this::isAnother).forEach(this::tellCluster);
    }

    /** A view keeps what has not changed: what need not be written is not, since the log waits for this. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isAnother(ClusterView cluster) {
        Told before = told.get(cluster.name());
        return before == null || before.cluster() != cluster;
    }

    @Override
    public void leadershipChanged(Leadership leadership) {
        send("leadership", named("leader", leadership.leader().orElse("")));
    }

    private void tellCluster(ClusterView cluster) {
        ByteString now = ByteString.fromArrayUnsafe(Json.bytes(
                FleetRoutes.clusterJson(settings, ports.clock().instant()).of(cluster)));
        Told before = told.put(cluster.name(), new Told(cluster, now));
        if (before == null || !before.text().equals(now)) {
            send("cluster", now);
        }
    }

    private static Json.Body named(String name, String value) {
        return json -> {
            json.writeStartObject();
            json.writeStringField(name, value);
            json.writeEndObject();
        };
    }

    private void send(String event, Json.Body body) {
        send(event, ByteString.fromArrayUnsafe(Json.bytes(body)));
    }

    private void send(String event, ByteString data) {
        ByteString block = block(event, data);
        Object key = new Object();
        clients.removeIf(client -> !client.offer(key, block.size(), () -> block));
    }

    private static ByteString block(String event, ByteString data) {
        return ByteString.fromString("event: " + event + "\ndata: ")
                .concat(data)
                .concat(ByteString.fromString("\n\n", StandardCharsets.UTF_8));
    }
}
