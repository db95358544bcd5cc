package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.resolve.NameService;
import io.quorate.model.InstanceKey;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Replaces DNS and TCP with a Unix socket for each server. */
public interface LocalSockets extends NameService {

    Path socketOf(InstanceKey server);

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
