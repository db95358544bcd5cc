package io.quorate.consensus.log;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.raft.actor.AkkaSettings;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

class SingleNodeLogContractTest extends ReplicatedLogContract {

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init") // set by start(), before each test
    private SingleNodeLog log;

    @SuppressWarnings("NullAway.Init") // set by start(), before each test
    private ActorSystem<Void> system;

    @Override
    protected ReplicatedLog start() {
        log = new SingleNodeLog("n1", InstantSource.system());
        Config persistenceSettings = ConfigFactory.parseMap(Map.of(
                "akka.persistence.journal.plugin",
                "quorate.journal",
                "akka.persistence.snapshot-store.plugin",
                "quorate.snapshot-store"));
        String file = folder.resolve("log.db").toString();
        Config config = ConfigFactory.parseMap(Map.of(
                        "quorate.journal.store.sqlite.file", file, "quorate.snapshot-store.store.sqlite.file", file))
                .withFallback(persistenceSettings)
                .withFallback(ConfigFactory.load());
        system = ActorSystem.create(
                Behaviors.setup(context -> {
                    context.spawn(log.behavior(), "log");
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
        return log.nodeCluster();
    }
}
