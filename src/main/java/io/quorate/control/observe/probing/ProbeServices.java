package io.quorate.control.observe.probing;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What all probers of a node share.
 *
 * @param sink receives every observation; is called on the probers' threads and must be quick
 * @param settings supplies the current settings; send {@link ProberManager.SettingsChanged} after a change
 * @param clusterIdLookup gives the ID of the cluster in which a server is recorded
 */
public record ProbeServices(
        Consumer<Observation> sink,
        Supplier<ProbeSettings> settings,
        ProbeQueue queue,
        ProbeSharing sharing,
        Function<InstanceKey, Optional<String>> clusterIdLookup,
        InstantSource clock) {}
