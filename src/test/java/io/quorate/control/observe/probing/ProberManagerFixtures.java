package io.quorate.control.observe.probing;

import akka.actor.typed.Behavior;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.model.Observation;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Test shorthands for {@link ProberManager}. */
public final class ProberManagerFixtures {

    private ProberManagerFixtures() {}

    public static Behavior<ProberManager.Command> create(
            ServerGateways gateways,
            Consumer<Observation> sink,
            ProbeSettings settings,
            Executor blockingExecutor,
            InstantSource clock) {
        return ProberManager.create(
                gateways,
                ProberFixtures.fixedServices(
                        sink, settings, blockingExecutor, blockingExecutor, ProbeSharing.NONE, clock));
    }
}
