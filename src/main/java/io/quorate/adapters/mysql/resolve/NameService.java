package io.quorate.adapters.mysql.resolve;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

/** The DNS lookups that host name resolution needs. Each call blocks for at most its timeout. */
public interface NameService {

    String canonicalName(String host, Duration timeout) throws IOException;

    /** Returns at least one address. */
    List<InetAddress> addresses(String host, Duration timeout) throws IOException;

    /** The first IPv4 address if there is one, otherwise the first address. */
    default String preferredAddress(String host, Duration timeout) throws IOException {
        List<InetAddress> resolvedAddresses = addresses(host, timeout);
        return resolvedAddresses.stream()
                .filter(Inet4Address.class::isInstance)
                .findFirst()
                .orElse(resolvedAddresses.get(0))
                .getHostAddress();
    }
}
