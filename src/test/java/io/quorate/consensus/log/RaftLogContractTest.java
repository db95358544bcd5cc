package io.quorate.consensus.log;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.raft.actor.AkkaSettings;
import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.actor.RaftNodeSettingsFixtures;
import io.quorate.demo.sandbox.FreePort;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

class RaftLogContractTest extends ReplicatedLogContract {

    @TempDir
    private Path folder;

    private final int port = FreePort.allocate();

    @SuppressWarnings("NullAway.Init") // set by start(), before each test
    private RaftLog log;

    @SuppressWarnings("NullAway.Init") // set by start(), before each test
    private ActorSystem<Void> system;

    @Override
    protected ReplicatedLog start() {
        RaftNodeSettings settings = RaftNodeSettingsFixtures.defaults("127.0.0.1", port, List.of("127.0.0.1:" + port));
        log = new RaftLog(settings, StoreQuota.configured(0));
        Config akkaSettings = AkkaSettings.of(settings);
        String file = folder.resolve("log.db").toString();
        Config config = ConfigFactory.parseMap(Map.of(
                        "quorate.journal.store.sqlite.file", file, "quorate.snapshot-store.store.sqlite.file", file))
                .withFallback(akkaSettings)
                .withFallback(ConfigFactory.load());
        system = ActorSystem.create(
                Behaviors.setup(context -> {
                    context.spawn(log.behavior(), RaftNode.NAME);
                    return Behaviors.empty();
                }),
                AkkaSettings.SYSTEM,
                config);
        join(log.ready());
        return log;
    }

    @Override
    protected void stop() {
        system.terminate();
        join(system.getWhenTerminated());
    }

    @Override
    protected NodeCluster nodeCluster() {
        return log;
    }
}
