package io.quorate.control.observe.probing;

import akka.actor.typed.Behavior;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.model.Observation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Test shorthands for {@link Prober}. */
public final class ProberFixtures {

    private ProberFixtures() {}

    public static Behavior<Prober.Command> create(
            ServerGateway gateway,
            Consumer<Observation> sink,
            ProbeSettings settings,
            Executor blockingExecutor,
            InstantSource clock) {
        return create(
                gateway, fixedServices(sink, settings, blockingExecutor, blockingExecutor, ProbeSharing.NONE, clock));
    }

    /** Creates a prober whose first probe starts immediately. */
    static Behavior<Prober.Command> create(ServerGateway gateway, ProbeServices services) {
        return Prober.create(gateway, services, new Sources(), Duration.ZERO);
    }

    /** Creates services with fixed settings, no throttling of probes and no recorded clusters. */
    static ProbeServices fixedServices(
            Consumer<Observation> sink,
            ProbeSettings settings,
            Executor routineExecutor,
            Executor urgentExecutor,
            ProbeSharing sharing,
            InstantSource clock) {
        return new ProbeServices(
                sink,
                () -> settings,
                new ProbeQueue(() -> settings, routineExecutor, urgentExecutor, System::nanoTime),
                sharing,
                key -> Optional.empty(),
                clock);
    }
}
