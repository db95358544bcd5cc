package io.quorate.app.log;

import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import io.quorate.app.process.NodeIdentity;
import io.quorate.app.process.Version;
import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.keys.RaftKeys;
import io.quorate.consensus.journal.JournalCheck;
import io.quorate.consensus.log.LeasedLog;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.RaftLog;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.consensus.log.peer.RaftPeerChannel;
import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.http.server.Certificates;
import io.quorate.service.port.LocalMember;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The log of a member of a Raft cluster. */
public final class RaftLogProvider implements LogProvider {

    /** How long a stopping node waits for another node to become the leader. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final RaftLog log;
    private final LeasedLog leasedLog;
    private final LocalMember localMember;
    private final RaftNodeSettings settings;
    private final Duration outageTimeout;
    private final CompletableFuture<String> failed = new CompletableFuture<>();
    private volatile Optional<String> problem = Optional.empty();

    public RaftLogProvider(Configuration configuration) {
        settings = RaftSettingsMapper.settings(configuration)
                .withVersion(Version.text())
                .withHostname(NodeIdentity.hostname());
        outageTimeout = configuration.duration(RaftKeys.RAFT_BACKEND_UNWRITABLE_SECONDS);
        log = new RaftLog(
                settings.withRaft(
                        settings.raft().limitedToHeap(Runtime.getRuntime().maxMemory())),
                StoreQuota.configured(configuration.get(RaftKeys.STORE_QUOTA_MEGABYTES)));
        leasedLog = new LeasedLog(log, log);
        localMember = new LocalMember(
                log,
                configuration.get(RaftKeys.RAFT_BIND),
                RaftSettingsMapper.advertisedAddress(configuration).toString(),
                configuration.get(RaftKeys.DEFAULT_RAFT_PORT),
                HttpSettingsMapper.httpsSettings(configuration).map(Certificates::clientContext));
    }

    @Override
    public void open(ActorContext<?> guardian) {
        guardian.spawn(log.behavior(), RaftNode.NAME);
        var _ = log.failed().thenAccept(failed::complete);
        if (!outageTimeout.isZero()) {
            ActorSystem system = Adapter.toClassic(guardian.getSystem());
            guardian.spawn(
                    JournalMonitor.startAfter(
                            log.ready(),
                            JournalMonitor.create(
                                    () -> JournalCheck.run(system, settings.journalPlugin()),
                                    outageTimeout,
                                    new JournalListener())),
                    "journal-watch");
        }
    }

    private final class JournalListener implements JournalMonitor.Listener {
        @Override
        public void reportProblem(Optional<String> currentProblem) {
            problem = currentProblem;
        }

        @Override
        public void transferLeadership() {
            var _ = RaftLogProvider.this.transferLeadership();
        }

        @Override
        public void stopNode(String reason) {
            failed.complete(reason);
        }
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
        return problem.or(() -> log.status().removalMessage());
    }

    @Override
    public ReplicatedLog log() {
        return leasedLog;
    }

    @Override
    public String node() {
        return settings.node().text();
    }

    @Override
    public Optional<LocalMember> localMember() {
        return Optional.of(localMember);
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return log.readBarrier();
    }

    @Override
    public CompletionStage<Void> transferLeadership() {
        NodeClusterStatus status = log.status();
        boolean hasOtherVoters = status.members().stream()
                .anyMatch(member -> member.voter() && !member.id().equals(status.self()));
        if (!log.leadership().isLeader() || !hasOtherVoters) {
            return CompletableFuture.completedFuture(null);
        }
        return log.transferLeadership(Optional.empty())
                .toCompletableFuture()
                .orTimeout(TRANSFER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handle((leader, failure) -> null);
    }

    @Override
    public PeerChannel startPeerChannel(ActorContext<?> guardian) {
        return new RaftPeerChannel(guardian, log::status, log::peerDirectory);
    }
}
