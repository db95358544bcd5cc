package io.quorate.service.local;

import io.quorate.control.diagnose.supervision.DiscoverySettings;
import io.quorate.control.diagnose.supervision.Supervisors;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.service.port.DiscoveryCommands;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends discovery requests to the supervisors.
 *
 * @param replyExecutor the executor on which the returned stages complete, so that the caller's callbacks do not run on
 *     a supervisor's thread
 */
public record FleetDiscovery(Supervisors supervisors, Supplier<DiscoverySettings> settings, Executor replyExecutor)
        implements DiscoveryCommands {

    /** Longer than the probers' own timeout, so that the supervisors' reply arrives first. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(40);

    @Override
    public CompletionStage<Observation> probe(InstanceKey key) {
        return supervisors
                .discover(key)
                .toCompletableFuture()
                .orTimeout(REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenCompleteAsync((observation, failure) -> {}, replyExecutor);
    }

    @Override
    public boolean isIgnored(InstanceKey key) {
        return settings.get().ignores(key);
    }
}
