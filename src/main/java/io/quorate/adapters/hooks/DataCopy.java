package io.quorate.adapters.hooks;

import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The input of the hooks that replace a server's data with a donor's. It is passed in environment variables.
 *
 * @param uid the same for every attempt of one copy
 * @param maxBandwidth in MiB per second; 0 for no limit
 * @param targetServerId with {@code targetGtids}, what the hook must find on the target just before it deletes anything
 */
public record DataCopy(
        String uid, InstanceKey target, InstanceKey donor, int maxBandwidth, long targetServerId, String targetGtids)
        implements HookValues {

    @Override
    public Optional<String> value(Placeholder placeholder) {
        return Optional.empty();
    }

    @Override
    public SortedMap<String, String> environment() {
        return new TreeMap<>(Map.of(
                "QUORATE_COPY_ID", uid,
                "QUORATE_TARGET_HOST", target.host(),
                "QUORATE_TARGET_PORT", String.valueOf(target.port()),
                "QUORATE_TARGET_SERVER_ID", String.valueOf(targetServerId),
                "QUORATE_TARGET_GTIDS", targetGtids,
                "QUORATE_DONOR_HOST", donor.host(),
                "QUORATE_DONOR_PORT", String.valueOf(donor.port()),
                "QUORATE_BANDWIDTH", String.valueOf(maxBandwidth)));
    }
}
