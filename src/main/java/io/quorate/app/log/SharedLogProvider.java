package io.quorate.app.log;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.javadsl.ActorContext;
import com.typesafe.config.Config;
import io.quorate.app.process.ErrorText;
import io.quorate.app.process.NodeIdentity;
import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.consensus.journal.shared.NodeTable;
import io.quorate.consensus.journal.store.StoreSettings;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.consensus.log.peer.BackendPeers;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.consensus.log.shared.SharedLog;
import io.quorate.consensus.statemachine.AuditChange;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.route.publishing.external.PublicationReset;
import io.quorate.http.server.Certificates;
import io.quorate.service.port.LocalMember;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides a replicated log that is stored in a MySQL backend, which several nodes can share. */
public final class SharedLogProvider implements LogProvider {

    private static final Logger LOG = LoggerFactory.getLogger(SharedLogProvider.class);
    private static final long STOP_TIMEOUT_SECONDS = 2;

    private final Configuration configuration;
    private final InstantSource clock;
    private final String nodeName;
    private final SharedLog log;
    private final LocalMember member;
    private final CompletableFuture<String> failed = new CompletableFuture<>();

    /** @param akkaConfig the actor system's configuration, which includes the journal settings */
    public SharedLogProvider(
            Configuration configuration, Config akkaConfig, NodeIdentity identity, InstantSource clock) {
        NodeFacts facts = identity.facts(Optional.empty());
        this.configuration = configuration;
        this.clock = clock;
        this.nodeName = configuration.optionalText(RaftKeys.NODE_ID).orElse(facts.hostname());
        this.log = new SharedLog(
                StoreSettings.from(akkaConfig.getConfig("quorate.journal.store"))
                        .mysql(),
                new NodeTable.Identity(
                        facts.token(),
                        nodeName,
                        configuration.optionalText(RaftKeys.HTTP_ADVERTISE).orElseGet(() -> listenUri(configuration)),
                        facts.version(),
                        Formats.CURRENT),
                configuration.duration(BackendKeys.BACKEND_LEASE_MILLIS),
                StoreQuota.configured(configuration.get(RaftKeys.STORE_QUOTA_MEGABYTES)),
                clock);
        this.member = new LocalMember(
                log.nodeCluster(),
                "",
                nodeName,
                0,
                HttpSettingsMapper.httpsSettings(configuration).map(Certificates::clientContext));
    }

    /**
     * Returns this node's HTTP URI, derived from {@code ListenAddress}; an empty string if the configuration names no
     * TCP port.
     */
    private static String listenUri(Configuration c) {
        if (!c.get(ProcessKeys.LISTEN_SOCKET).isEmpty() || HttpSettingsMapper.port(c) == 0) {
            return "";
        }
        String host = c.get(ProcessKeys.LISTEN_ADDRESS).replaceFirst(":\\d*$", "");
        return (c.get(HttpSecurityKeys.USE_SSL) ? "https://" : "http://")
                + (Set.of("", "0.0.0.0", "[::]").contains(host) ? NodeIdentity.hostname() : host) + ":"
                + HttpSettingsMapper.port(c);
    }

    @Override
    public void open(ActorContext<?> guardian) {
        CoordinatedShutdown.get(guardian.getSystem())
                .addTask(
                        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                        "shared-log",
                        () -> log.stop()
                                .handle((ignored, failure) -> Done.getInstance())
                                .toCompletableFuture()
                                .completeOnTimeout(Done.getInstance(), STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS));
        log.ended().whenComplete((ignored, failure) -> {
            if (failure != null) {
                failed.complete(ErrorText.of(failure));
            }
        });
        log.onRewind(this::onRewind);
        log.start();
    }

    /** Handles a backend that has lost log entries which this node had already applied. */
    private void onRewind(SharedLog.Rewind rewind) {
        String message = "The backend lost changes: this node had applied entry " + rewind.appliedIndex()
                + ", and now follows a different log that ends at entry " + rewind.backendIndex()
                + ". Check recent recoveries, fences, downtimes and the global recovery switch.";
        LOG.error(message);
        Queue<Change> changes = new ConcurrentLinkedQueue<>(PublicationReset.of(
                configuration.get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX),
                rewind.lostState().keyValues(),
                log.state().keyValues()));
        changes.add(new AuditChange.RecordAudits(List.of(
                new AuditChange.Entry(clock.instant(), "backend-rewound", Optional.empty(), nodeName, message))));
        proposeInOrder(changes, UUID.randomUUID().toString());
    }

    /**
     * Proposes the changes one at a time, and retries a failed proposal every second, because there is often no leader
     * just after a failover of the backend.
     */
    private void proposeInOrder(Queue<Change> changes, String requestIdPrefix) {
        Change next = changes.peek();
        if (next == null || log.ended().toCompletableFuture().isDone()) {
            return;
        }
        log.propose(next, requestIdPrefix + "/" + changes.size()).whenComplete((outcome, failure) -> {
            if (failure == null) {
                changes.remove();
            }
            CompletableFuture.delayedExecutor(failure == null ? 0 : 1, TimeUnit.SECONDS)
                    .execute(() -> proposeInOrder(changes, requestIdPrefix));
        });
    }

    @Override
    public CompletionStage<?> ready() {
        return log.ready();
    }

    @Override
    public CompletionStage<String> failed() {
        return failed;
    }

    @Override
    public Optional<String> unavailabilityReason() {
        return log.problem();
    }

    @Override
    public Optional<String> sharingProblem() {
        return log.sharingProblem();
    }

    @Override
    public ReplicatedLog log() {
        return log;
    }

    @Override
    public String node() {
        return nodeName;
    }

    @Override
    public Optional<LocalMember> localMember() {
        return Optional.of(member);
    }

    @Override
    public PeerChannel startPeerChannel(ActorContext<?> guardian) {
        return new BackendPeers(nodeName, log.nodeCluster()::status);
    }

    /** Completes at once, because a node acquires the leader lease only after it has applied the whole log. */
    @Override
    public CompletionStage<Void> caughtUp() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> transferLeadership() {
        log.giveUpLeadership();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void reportProblems(List<String> problems) {
        log.setHealthProblems(problems);
    }
}
