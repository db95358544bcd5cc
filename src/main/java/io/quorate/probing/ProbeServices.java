package io.quorate.probing;

import io.quorate.model.Observation;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * What all probers of a node share.
 *
 * @param sink receives every observation on the probers' threads; must be quick
 * @param routine runs the regular probes of replicas
 * @param urgent runs the calls that failure detection waits for, so that hung replicas cannot delay them
 */
public record ProbeServices(
        Consumer<Observation> sink,
        Settings settings,
        Executor routine,
        Executor urgent,
        ProbeSharing sharing,
        InstantSource clock) {}
