package io.quorate.publishing;

import io.quorate.model.InstanceKey;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/** Host name resolution as configured. Called on any thread; must not block. */
public interface HostNames {

    /** The name under which a host given by a person is known; fails with a sentence when it cannot be looked up. */
    CompletionStage<String> resolve(String host);

    /** Opens and closes a TCP connection to the server; fails with a sentence when that is not possible. */
    CompletionStage<Void> connect(InstanceKey key);

    /** The addresses of a host; fails with a sentence when they cannot be looked up. */
    CompletionStage<List<InetAddress>> addresses(String host);

    /** What names stand for now. */
    SortedMap<String, String> cache();

    /** Until when a name of the {@link #cache()} stands for what it does; empty when that is not known. */
    default Optional<Instant> expiry(String name) {
        return Optional.empty();
    }

    /** Forgets all that is cached. */
    void clear();
}
