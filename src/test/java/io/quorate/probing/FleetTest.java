package io.quorate.probing;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.ServerGateways;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Who is probed, whatever happens to a prober. */
class FleetTest {

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final Settings QUICK = new Settings(
            Duration.ofMillis(100), Duration.ofMillis(20), Duration.ofSeconds(10), Duration.ofSeconds(10), 300);

    private final List<ScriptedGateway> lines = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isBroken = new AtomicBoolean();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private void take(Observation seen) {
        if (isBroken.getAndSet(false)) {
            throw new IllegalStateException("told to fail at " + seen.key());
        }
    }

    private ServerGateway line(InstanceKey key) {
        ScriptedGateway line = new ScriptedGateway(key);
        lines.add(line);
        return line;
    }

    @Test
    void aPrimaryWhoseProberFailedIsPulsedAgainOverANewLine() {
        ServerGateways gateways = new ServerGateways() {
            @Override
            public ServerGateway forProbing(InstanceKey key) {
                return line(key);
            }

            @Override
            public ServerGateway forOperations(InstanceKey key) {
                throw new AssertionError("nothing is operated on");
            }

            @Override
            public ServerGateway forLooking(InstanceKey key, Duration limit) {
                throw new AssertionError("nobody looks");
            }
        };
        ActorRef<Fleet.Command> fleet =
                KIT.spawn(Fleet.create(gateways, this::take, QUICK, Runnable::run, InstantSource.system()));
        fleet.tell(new Fleet.Watch(Set.of(DB1)));
        fleet.tell(new Fleet.Pulse(DB1, true));
        await(() -> !lines.isEmpty() && lines.get(0).pings.get() > 0);
        isBroken.set(true);
        await(() -> lines.size() == 2 && lines.get(1).pings.get() > 0);
        await(() -> lines.get(0).closes.get() == 1);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
    }
}
