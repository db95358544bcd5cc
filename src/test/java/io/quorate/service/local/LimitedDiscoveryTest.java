package io.quorate.service.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.service.port.DiscoveryCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class LimitedDiscoveryTest {

    @Test
    void queuesProbesBeyondTheLimitAndRefusesThemWhenTheQueueIsFull() {
        List<CompletableFuture<Observation>> startedProbes = new ArrayList<>();
        DiscoveryCommands hangingDiscovery = new DiscoveryCommands() {
            @Override
            public CompletionStage<Observation> probe(InstanceKey key) {
                startedProbes.add(new CompletableFuture<>());
                return startedProbes.get(startedProbes.size() - 1);
            }

            @Override
            public boolean isIgnored(InstanceKey key) {
                return false;
            }
        };
        LimitedDiscovery limitedDiscovery = new LimitedDiscovery(hangingDiscovery, Runnable::run);
        InstanceKey key = new InstanceKey("db1", 3306);
        int capacity = LimitedDiscovery.MAX_RUNNING + LimitedDiscovery.MAX_WAITING;
        for (int i = 0; i < capacity; i++) {
            limitedDiscovery.probe(key);
        }
        assertThat(startedProbes).hasSize(LimitedDiscovery.MAX_RUNNING);
        assertThat(limitedDiscovery.probe(key)).isCompletedExceptionally();

        for (int i = 0; i < capacity; i++) {
            startedProbes.get(i).completeExceptionally(new TimeoutException());
        }
        limitedDiscovery.probe(key);
        assertThat(startedProbes).hasSize(capacity + 1);
    }
}
