package io.quorate.adapters.mysql.resolve;

import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Points replicas at the name registered for their source ({@code register-hostname-unresolve}), after checking that
 * the name leads to that server. If it leads to another server or is unreachable, the source's own name is used,
 * because replicating from the wrong server would corrupt the replica's data.
 */
public final class RegisteredNames {

    private static final Logger LOG = LoggerFactory.getLogger(RegisteredNames.class);

    private final Supplier<? extends Map<InstanceKey, String>> registeredNames;
    private final ServerIdentifier identifier;
    private final BooleanSupplier skipsCheckForBinlogServers;
    private final Set<InstanceKey> binlogServers = ConcurrentHashMap.newKeySet();

    /** Connects to an address and returns a string that is unique to the server behind it. */
    public interface ServerIdentifier {
        String identify(InstanceKey key) throws ServerException;
    }

    public RegisteredNames(
            Supplier<? extends Map<InstanceKey, String>> registeredNames,
            ServerIdentifier identifier,
            BooleanSupplier skipsCheckForBinlogServers) {
        this.skipsCheckForBinlogServers = skipsCheckForBinlogServers;
        this.registeredNames = registeredNames;
        this.identifier = identifier;
    }

    /** Records whether the server is a binlog server, which cannot answer the identifying query. */
    public void recordProbe(InstanceKey key, boolean isBinlogServer) {
        if (isBinlogServer) {
            binlogServers.add(key);
        } else {
            binlogServers.remove(key);
        }
    }

    public SourceChange withRegisteredName(SourceChange change) {
        InstanceKey source = change.source();
        String name = registeredNames.get().getOrDefault(source, "");
        if (name.isEmpty() || name.equalsIgnoreCase(source.host())) {
            return change;
        }
        InstanceKey alias = new InstanceKey(name, source.port());
        return isSameServer(source, alias)
                ? new SourceChange(alias, change.positioning(), change.coordinates())
                : change;
    }

    private boolean isSameServer(InstanceKey source, InstanceKey alias) {
        if (binlogServers.contains(source) && skipsCheckForBinlogServers.getAsBoolean()) {
            return true;
        }
        try {
            if (identifier.identify(alias).equals(identifier.identify(source))) {
                return true;
            }
            LOG.warn(
                    "{} is registered for {} but resolves to another server; using the server's own name",
                    alias,
                    source);
        } catch (ServerException e) {
            LOG.warn(
                    "Cannot verify the name {} registered for {}; using the server's own name: {}",
                    alias,
                    source,
                    e.getMessage());
        }
        return false;
    }
}
