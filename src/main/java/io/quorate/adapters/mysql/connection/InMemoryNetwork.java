package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.resolve.NameService;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/**
 * An in-memory replacement for both DNS and TCP. No name resolves to an address, so a gateway on this network cannot
 * reach a real server.
 */
public interface InMemoryNetwork extends NameService {

    /** Returns a connected socket whose reads never block. */
    Socket connect(InstanceKey server) throws IOException;

    @Override
    default String canonicalName(String host, Duration timeout) {
        return host;
    }

    @Override
    default List<InetAddress> addresses(String host, Duration timeout) {
        return List.of();
    }

    @Override
    default String preferredAddress(String host, Duration timeout) {
        return host;
    }
}
