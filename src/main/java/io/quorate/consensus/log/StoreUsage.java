package io.quorate.consensus.log;

import io.quorate.consensus.statemachine.ReplicatedState;
import java.util.List;

/** The size of one part of the replicated state, as its {@link StoreQuota quota} counts it. */
public record StoreUsage(String part, long usedBytes, long quotaBytes) {

    /**
     * The usage of the parts that refuse writes when they are full. Histories are not listed, because they are trimmed
     * instead. Each call measures all of the metadata.
     */
    public static List<StoreUsage> of(ReplicatedState state, StoreQuota quota) {
        return List.of(
                new StoreUsage("keys", state.keyValues().bytes(), quota.keyValueBytes()),
                new StoreUsage("metadata", QuotaGuard.metadataBytes(state), quota.metadataBytes()));
    }
}
