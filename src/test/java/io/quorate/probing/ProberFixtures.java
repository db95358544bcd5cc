package io.quorate.probing;

import akka.actor.typed.Behavior;
import io.quorate.model.Observation;
import io.quorate.mysql.ServerGateway;
import java.time.InstantSource;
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
        return Prober.create(
                gateway,
                new ProbeServices(sink, settings, blockingExecutor, blockingExecutor, ProbeSharing.NONE, clock));
    }
}
