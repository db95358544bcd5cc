package io.quorate.control.observe.readmodel;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The duration of one probe.
 *
 * @param endedAt when the probe ended
 * @param serverTime the time spent talking to the server
 * @param storageTime the time spent on this node's storage
 * @param error why the probe failed; empty if it succeeded
 */
public record ProbeSample(
        Instant endedAt,
        InstanceKey key,
        Duration totalTime,
        Duration serverTime,
        Duration storageTime,
        Optional<String> error) {}
