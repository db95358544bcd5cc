package io.quorate.http.v2.live;

import akka.http.javadsl.model.HttpMethods;
import akka.util.ByteString;
import io.quorate.consensus.log.Leadership;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetEvent;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.http.ApiResponse;
import io.quorate.http.EventBuffers;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.model.DetectionRecord;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.model.WallTime;
import io.quorate.service.Rejected;
import io.quorate.service.api.Json;
import io.quorate.service.api.v2.DetectionEvent;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.ProgressDocument;
import io.quorate.service.api.v2.ProgressDocument.ProgressStep;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams fleet changes to the web UI as server-sent events. Each event is rendered once for all clients. A client that
 * does not keep up is disconnected when the buffer is full; it then reconnects and reloads the fleet.
 */
public final class EventStream implements FleetEvent.Listener {

    private static final int BUFFER_BYTES = 8 * 1024 * 1024;
    private static final int MAX_CLIENTS = 500;

    /** The first event. It sets the reconnection delay and makes proxies flush the headers. */
    private static final ByteString GREETING = ByteString.fromString("retry: 1000\nevent: hello\ndata: {}\n\n");

    private static final int CHECK_INTERVAL_SECONDS = 1;

    private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);

    private volatile HttpSettings settings;
    private final Executor delayedExecutor;
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private final Ports ports;
    private final EventBuffers buffers;
    private final Set<EventBuffers.Client> clients = ConcurrentHashMap.newKeySet();

    /** The last event sent for each cluster, used to suppress duplicates. */
    private final Map<String, SentCluster> lastSent = new ConcurrentHashMap<>();

    private record SentCluster(ClusterView cluster, ByteString json) {}

    public EventStream(HttpSettings settings, Ports ports, Executor executor) {
        this.buffers = new EventBuffers(BUFFER_BYTES, executor);
        this.delayedExecutor = CompletableFuture.delayedExecutor(CHECK_INTERVAL_SECONDS, TimeUnit.SECONDS, executor);
        this.settings = settings;
        this.ports = ports;
    }

    /** Takes effect with the next event. */
    public void updateSettings(HttpSettings newSettings) {
        settings = newSettings;
    }

    /** Subscribes to the read model. */
    public ReadModel.Subscription start() {
        return ports.readModel().subscribe(this::onFleetEvent);
    }

    public void addTo(EndpointTable table) {
        table.addV2(
                HttpMethods.GET,
                "v2/events",
                EndpointTable.Effect.READ,
                EndpointTable.Routing.LOCAL,
                request -> CompletableFuture.completedFuture(open()));
    }

    private ApiResponse open() {
        if (buffers.connectionCount() >= MAX_CLIENTS) {
            throw new Rejected(ProblemCode.TOO_MANY_WATCHERS, MAX_CLIENTS + " clients are already watching events");
        }
        return ApiResponse.raw(buffers.open(GREETING, this::heartbeat, this::addClient, clients::remove));
    }

    private void addClient(EventBuffers.Client client) {
        clients.add(client);
        watchIfNeeded();
    }

    private void watchIfNeeded() {
        if (!clients.isEmpty() && isWatching.compareAndSet(false, true)) {
            FindingsWatcher findings = new FindingsWatcher(
                    event -> send("findings", render(event)),
                    name -> ports.readModel().view().cluster(name).ifPresent(this::sendCluster));
            JobsWatcher jobs =
                    new JobsWatcher(ports.log().state().jobRegistry().jobs(), job -> send("job", render(job)));
            delayedExecutor.execute(() -> checkForChanges(findings, jobs));
        }
    }

    /** Repeats itself until the last client has left. */
    private void checkForChanges(FindingsWatcher findings, JobsWatcher jobs) {
        if (clients.isEmpty()) {
            isWatching.set(false);
            watchIfNeeded();
            return;
        }
        try {
            findings.compareWith(ports.findings().report());
            jobs.compareWith(ports.log().state().jobRegistry().jobs());
        } catch (RuntimeException e) {
            LOG.warn("Sending the findings or jobs failed with an internal error: {}", e.toString(), e);
        }
        delayedExecutor.execute(() -> checkForChanges(findings, jobs));
    }

    /**
     * The web UI uses heartbeats to detect a lost connection. Heartbeats are sent as events, not as SSE comments,
     * because browsers hide such comments from scripts.
     */
    private ByteString heartbeat() {
        return EventBuffers.format(
                "heartbeat",
                ByteString.fromArrayUnsafe(Json.bytes(
                        singleField("now", WallTime.of(ports.clock().instant()).toString()))));
    }

    private void onFleetEvent(FleetEvent event) {
        if (clients.isEmpty()) {
            lastSent.clear();
        } else {
            event.dispatch(this);
        }
    }

    @Override
    public void clusterChanged(ClusterView cluster) {
        sendCluster(cluster);
    }

    @Override
    public void clusterRemoved(String clusterName) {
        lastSent.remove(clusterName);
        send("cluster-gone", singleField("name", clusterName));
    }

    @Override
    public void failureDetected(DetectionRecord detection) {
        send("detection", render(DetectionEvent.of(detection)));
    }

    @Override
    public void recoveryStarted(RecoveryRecord recovery) {
        send("recovery-started", render(ProgressDocument.of(recovery, List.of())));
    }

    @Override
    public void recoveryAdvanced(RecoveryRecord recovery, RecoveryStep step) {
        send("recovery-step", render(ProgressStep.of(recovery, step)));
    }

    @Override
    public void recoveryEnded(RecoveryRecord recovery) {
        List<RecoveryStep> steps = ports.log().state().recoveries().stepsOf(recovery.uid());
        send("recovery-ended", render(ProgressDocument.of(recovery, steps)));
    }

    @Override
    public void recoveryCorrected(RecoveryRecord recovery) {
        List<RecoveryStep> steps = ports.log().state().recoveries().stepsOf(recovery.uid());
        send("recovery-corrected", render(ProgressDocument.of(recovery, steps)));
    }

    @Override
    public void metadataChanged() {
        ports.readModel().view().clusters().stream().filter(this::hasChanged).forEach(this::sendCluster);
    }

    /**
     * Whether the cluster differs from the one last sent. Comparing references is enough, because the fleet view
     * reuses the objects of unchanged clusters. Rendering every cluster again would be too slow, because the replicated
     * log waits for this listener.
     */
    @SuppressWarnings("ReferenceEquality")
    private boolean hasChanged(ClusterView cluster) {
        SentCluster previous = lastSent.get(cluster.name());
        return previous == null || previous.cluster() != cluster;
    }

    @Override
    public void leadershipChanged(Leadership leadership) {
        send("leadership", singleField("leader", leadership.leader().orElse("")));
    }

    private void sendCluster(ClusterView cluster) {
        ByteString json =
                render(FleetRoutes.documents(settings, ports, ports.clock().instant())
                        .cluster(ports.readModel().view(), cluster));
        SentCluster previous = lastSent.put(cluster.name(), new SentCluster(cluster, json));
        if (previous == null || !previous.json().equals(json)) {
            send("cluster", json);
        }
    }

    private static ByteString render(Record document) {
        return ByteString.fromArrayUnsafe(Json.bytes(DocumentCodec.toBody(document)));
    }

    private static Json.Body singleField(String name, String value) {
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
        ByteString eventBytes = EventBuffers.format(event, data);
        Object uniqueKey = new Object();
        clients.removeIf(client -> !client.offer(uniqueKey, eventBytes.size(), () -> eventBytes));
    }
}
