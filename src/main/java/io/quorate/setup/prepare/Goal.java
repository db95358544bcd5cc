package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.MySqlSettings.NameResolution.OwnNameSource;
import io.quorate.adapters.mysql.WriteProbeTable;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.ServerGrant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the servers should have.
 *
 * @param servers in the order of the command line
 * @param ownName the name by which a node identifies a server
 * @param needsDurability whether the configuration asks for lossless clusters
 * @param appliesInParallel whether every server gets parallel apply, even if only that needs a restart
 * @param probeTable empty unless nodes send test writes
 * @param ssh empty if the administrator logs in over TCP
 * @param tls how the nodes connect
 * @param addresses the IP address of each server whose name can be resolved
 * @param usesSuperReadOnly whether read-only MySQL servers refuse administrators too
 */
public record Goal(
        List<InstanceKey> servers,
        Account topologyAccount,
        Optional<Account> replicationAccount,
        OwnNameSource ownName,
        boolean needsDurability,
        Gtids gtids,
        boolean replicates,
        boolean appliesInParallel,
        Optional<WriteProbeTable> probeTable,
        Optional<Ssh> ssh,
        MySqlSettings.Tls tls,
        Map<InstanceKey, String> addresses,
        boolean usesSuperReadOnly) {

    /**
     * How to reach each server's local socket.
     *
     * @param socket its path on the server's host; empty for the paths that distributions use
     */
    public record Ssh(String user, Optional<String> socket) {}

    /**
     * @param passwordKey the configuration key that holds the password
     * @param hosts as the operator has stated them; if empty, those at which the account exists, or else the known hosts
     */
    public record Account(
            String user,
            Secret password,
            String passwordKey,
            List<String> hosts,
            KnownHosts knownHosts,
            Map<ServerGrant, ServerGrant.Scope> grants) {}

    /** What to do about a server that is in use and has no GTIDs. */
    public enum Gtids {
        REPORT,
        ENABLE,
        /** The configuration uses Pseudo-GTID. */
        LEAVE
    }

    List<Account> accounts() {
        return Stream.concat(Stream.of(topologyAccount), replicationAccount.stream())
                .toList();
    }
}
