package io.quorate.app.log;

import akka.actor.typed.javadsl.ActorContext;
import io.quorate.app.process.NodeIdentity;
import io.quorate.app.settings.JournalSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.log.LogProgress;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.log.SingleNodeLog;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.service.port.LocalMember;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log of a single node. */
public final class SingleLogProvider implements LogProvider {

    private static final Logger LOG = LoggerFactory.getLogger(SingleLogProvider.class);

    private final SingleNodeLog log;
    private final Configuration configuration;
    private CompletionStage<?> ready;
    private volatile Optional<OrchestratorWatch> orchestratorWatch = Optional.empty();

    public SingleLogProvider(Configuration configuration, InstantSource clock) {
        JournalSettingsMapper.legacyJournalFile(configuration)
                .ifPresent(file -> LOG.warn(
                        "SQLite3DataFile is :memory:, but the existing journal {} is used; delete it to run in memory",
                        file));
        log = new SingleNodeLog(
                NodeIdentity.hostname(),
                clock,
                StoreQuota.configured(configuration.get(RaftKeys.STORE_QUOTA_MEGABYTES)));
        this.configuration = configuration;
        ready = log.ready();
    }

    @Override
    public void open(ActorContext<?> guardian) {
        if (!configuration.get(RecoveryKeys.OBSERVE_ONLY)) {
            OrchestratorWatch watch = new OrchestratorWatch(
                    configuration, guardian.getSystem().settings().config(), log);
            orchestratorWatch = Optional.of(watch);
            ready = log.ready().thenCompose(replayed -> watch.start());
            guardian.getSystem().classicSystem().registerOnTermination((Runnable) watch::stop);
        }
        guardian.spawn(log.behavior(), "log");
    }

    @Override
    public CompletionStage<?> ready() {
        return ready;
    }

    @Override
    public CompletionStage<String> failed() {
        return log.failed();
    }

    @Override
    public Optional<String> unavailabilityReason() {
        return orchestratorWatch.flatMap(OrchestratorWatch::blockReason);
    }

    @Override
    public ReplicatedLog log() {
        return log;
    }

    @Override
    public String node() {
        return NodeIdentity.hostname();
    }

    @Override
    public Optional<LocalMember> localMember() {
        return Optional.empty();
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public NodeCluster nodeCluster() {
        return log.nodeCluster();
    }

    @Override
    public LogProgress progress() {
        return log.progress();
    }

    @Override
    public CompletionStage<Void> transferLeadership() {
        return CompletableFuture.completedFuture(null);
    }
}
