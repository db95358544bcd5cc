package io.quorate.control.route.publishing;

import io.quorate.model.InstanceKey;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/** Host name resolution as configured. Called on any thread; must not block. */
public interface HostNames {

    /** The resolved name of a host that a user entered. Fails with a message for the user if the lookup fails. */
    CompletionStage<String> resolve(String host);

    /** Opens and closes a TCP connection to the server. Fails with a message for the user if it cannot connect. */
    CompletionStage<Void> connect(InstanceKey key);

    /** The addresses of a host. Fails with a message for the user if the lookup fails. */
    CompletionStage<List<InetAddress>> addresses(String host);

    /** The cached names, each with what it resolves to. */
    SortedMap<String, String> cache();

    /** When the name's entry in the {@link #cache()} expires; empty if unknown. */
    default Optional<Instant> expiry(String name) {
        return Optional.empty();
    }

    /** Empties the cache. */
    void clear();
}
