package io.quorate.control.observe.probing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.health.ReleasedCommits;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The manager keeps every watched server probed, even if a prober fails. */
class ProberManagerTest {

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final ProbeSettings FAST_SETTINGS = new ProbeSettings(
            Duration.ofMillis(100), Duration.ofMillis(20), Duration.ofSeconds(10), Duration.ofSeconds(10), 300);

    private final List<ScriptedGateway> openedGateways = new CopyOnWriteArrayList<>();
    private final AtomicBoolean failsNextObservation = new AtomicBoolean();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private void onObservation(Observation observation) {
        if (failsNextObservation.getAndSet(false)) {
            throw new IllegalStateException("injected failure for " + observation.key());
        }
    }

    private ServerGateway gateway(InstanceKey key) {
        ScriptedGateway gateway = new ScriptedGateway(key);
        openedGateways.add(gateway);
        return gateway;
    }

    private ServerGateways gateways() {
        return new ServerGateways() {
            @Override
            public ReleasedCommits releasedCommits() {
                throw new AssertionError("a prober fences no server");
            }

            @Override
            public ServerGateway forProbing(InstanceKey key) {
                return gateway(key);
            }

            @Override
            public ServerWriter forChanges(InstanceKey key, WriteClaim claim) {
                throw new AssertionError("a prober changes no server");
            }

            @Override
            public ServerGateway forOperations(InstanceKey key) {
                throw new AssertionError("a prober must not call forOperations");
            }

            @Override
            public ServerGateway withTimeout(InstanceKey key, Duration timeout) {
                throw new AssertionError("a prober must not call withTimeout");
            }
        };
    }

    @Test
    void firstProbesOfALargeFleetAreStaggeredClusterByCluster() {
        ActorTestKit manualTimeKit =
                ActorTestKit.create(ManualTime.config().withFallback(ActorTestKit.applicationTestConfig()));
        try {
            Set<InstanceKey> probedServers = ConcurrentHashMap.newKeySet();
            ProbeServices services = new ProbeServices(
                    observation -> probedServers.add(observation.key()),
                    () -> ProbeSettings.DEFAULT,
                    new ProbeQueue(() -> ProbeSettings.DEFAULT, Runnable::run, Runnable::run, () -> 0),
                    ProbeSharing.NONE,
                    key -> Optional.of(key.host()),
                    InstantSource.system());
            manualTimeKit
                    .spawn(
                            ProberManager.create(gateways(), services),
                            DispatcherSelector.fromConfig("akka.test.calling-thread-dispatcher"))
                    .tell(new ProberManager.Watch(IntStream.range(0, 200)
                            .mapToObj(i -> new InstanceKey("db" + i / 2, 1 + i % 2))
                            .collect(Collectors.toSet())));

            ManualTime.get(manualTimeKit.system()).timePasses(Duration.ofSeconds(1));
            // Each cluster consists of ports 1 and 2 of one host. Either both servers have been probed or neither.
            assertThat(probedServers)
                    .hasSizeBetween(60, 140)
                    .allMatch(key -> probedServers.contains(new InstanceKey(key.host(), 3 - key.port())));
            ManualTime.get(manualTimeKit.system()).timePasses(Duration.ofSeconds(1));
            assertThat(probedServers).hasSize(200);
        } finally {
            manualTimeKit.shutdownTestKit();
        }
    }

    @Test
    void aRequestForANewServerCostsOneProbe() {
        ActorTestKit manualTimeKit =
                ActorTestKit.create(ManualTime.config().withFallback(ActorTestKit.applicationTestConfig()));
        try {
            TestProbe<Observation> replies = manualTimeKit.createTestProbe();
            manualTimeKit
                    .spawn(
                            ProberManagerFixtures.create(
                                    gateways(),
                                    this::onObservation,
                                    ProbeSettings.DEFAULT,
                                    Runnable::run,
                                    InstantSource.system()),
                            DispatcherSelector.fromConfig("akka.test.calling-thread-dispatcher"))
                    .tell(new ProberManager.ProbeAndReply(DB1, replies.ref()));

            assertThat(replies.receiveMessage(Duration.ofSeconds(60)).isLastCheckValid())
                    .isTrue();
            ManualTime.get(manualTimeKit.system()).timePasses(Duration.ofSeconds(2));
            assertThat(openedGateways.get(0).probeCount).hasValue(1);
        } finally {
            manualTimeKit.shutdownTestKit();
        }
    }

    @Test
    void aCrashedProberResumesPingingOverANewConnection() {
        ActorRef<ProberManager.Command> manager = KIT.spawn(ProberManagerFixtures.create(
                gateways(), this::onObservation, FAST_SETTINGS, Runnable::run, InstantSource.system()));
        manager.tell(new ProberManager.Watch(Set.of(DB1)));
        manager.tell(new ProberManager.SetSource(DB1, true));
        await(() -> !openedGateways.isEmpty() && openedGateways.get(0).pingCount.get() > 0);
        failsNextObservation.set(true);
        await(() ->
                openedGateways.size() == 2 && openedGateways.get(1).pingCount.get() > 0);
        await(() -> openedGateways.get(0).closeCount.get() == 1);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
    }
}
