package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.resolve.NameService;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Connects to a server at its last known address when its name no longer resolves, because DNS is down or drops the
 * names of dead servers. The address may have been given to another server, so the server's identity is checked before
 * the connection is used. Thread-safe.
 */
public final class LastKnownAddresses {

    private static final String IDENTITY_QUERY =
            "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('server_id', 'server_uuid')";

    /** The longest wait for DNS when there is an address to fall back to. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(1);

    private final NameService nameService;
    private final Map<InstanceKey, List<String>> addresses = new ConcurrentHashMap<>();
    private final Map<InstanceKey, String> identities = new ConcurrentHashMap<>();
    private final Set<InstanceKey> unresolvedServers = ConcurrentHashMap.newKeySet();

    /** Logs in at one of the addresses. */
    interface Connector {
        ServerConnection open(List<InetAddress> addresses) throws SQLException, IOException;
    }

    LastKnownAddresses(NameService nameService) {
        this.nameService = nameService;
    }

    ServerConnection open(InstanceKey key, Duration timeout, Connector connector) throws SQLException, IOException {
        boolean hasFallback = identities.containsKey(key) && !addressesOf(key).isEmpty();
        List<InetAddress> resolvedAddresses;
        try {
            resolvedAddresses = nameService.addresses(
                    key.host(), hasFallback ? Collections.min(List.of(timeout.dividedBy(2), LOOKUP_TIMEOUT)) : timeout);
        } catch (UnknownHostException | SocketTimeoutException e) {
            if (!hasFallback) {
                throw e;
            }
            unresolvedServers.add(key);
            return verifyIdentity(key, connector.open(parse(addressesOf(key))));
        }
        unresolvedServers.remove(key);
        ServerConnection connection = connector.open(resolvedAddresses);
        addresses.put(
                key,
                resolvedAddresses.stream()
                        .map(InetAddress::getHostAddress)
                        .sorted()
                        .toList());
        return connection;
    }

    private ServerConnection verifyIdentity(InstanceKey key, ServerConnection connection)
            throws SQLException, IOException {
        boolean isSameServer = false;
        try {
            isSameServer = connection.query(IDENTITY_QUERY).stream()
                    .anyMatch(row -> row.textOrEmpty("value").equals(identities.get(key)));
        } finally {
            if (!isSameServer) {
                connection.close();
            }
        }
        if (!isSameServer) {
            throw new ConnectException(
                    "the host name does not resolve, and a different server now uses its last known address "
                            + addressesOf(key));
        }
        return connection;
    }

    private static List<InetAddress> parse(List<String> literals) throws UnknownHostException {
        List<InetAddress> parsedAddresses = new ArrayList<>();
        for (String literal : literals) {
            parsedAddresses.add(InetAddress.getByName(literal));
        }
        return parsedAddresses;
    }

    /** The addresses that the name resolved to at the latest successful login. */
    public List<String> addressesOf(InstanceKey key) {
        return addresses.getOrDefault(key, List.of());
    }

    public boolean isUnresolved(InstanceKey key) {
        return unresolvedServers.contains(key);
    }

    public void setIdentity(InstanceKey key, String id) {
        identities.put(key, id);
    }

    /** Restores a stored identity and addresses, unless this process already has newer ones. */
    public void restore(InstanceKey key, String id, List<String> storedAddresses) {
        identities.putIfAbsent(key, id);
        addresses.putIfAbsent(key, storedAddresses);
    }
}
