package io.quorate.adapters.hooks;

import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The input of the hooks that restart or upgrade a server. It is passed in environment variables.
 *
 * @param uid the same for every attempt to restart this server in one job
 * @param version the version that the server must run afterwards, such as {@code 8.4}; empty for a plain restart
 */
public record ServerRestart(String uid, InstanceKey target, String version) implements HookValues {

    @Override
    public Optional<String> value(Placeholder placeholder) {
        return Optional.empty();
    }

    @Override
    public SortedMap<String, String> environment() {
        return new TreeMap<>(Map.of(
                "QUORATE_RESTART_ID",
                uid,
                "QUORATE_TARGET_HOST",
                target.host(),
                "QUORATE_TARGET_PORT",
                String.valueOf(target.port()),
                "QUORATE_TARGET_VERSION",
                version));
    }
}
