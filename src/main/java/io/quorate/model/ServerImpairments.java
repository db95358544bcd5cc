package io.quorate.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Conditions that impair a reachable server, as its probe reports them.
 *
 * @param refusesClients whether the server has recently refused connections because it reached its connection limit
 * @param appliersWaitFor the thread state of appliers that wait for a lock or for disk space; otherwise empty
 * @param heldLock a lock that a session holds on a replica; visible only in MySQL's performance schema
 * @param missingPrivileges the privileges that the topology account lacks; see {@link Privileges}
 * @param unanswered the error of each probe statement that failed; a configured query is named by its configuration key
 * @param channelsWithoutAccount channels that would lose their replication account if stopped; see
 *     {@link Instance#losesAccountOnStop}
 * @param channelsNeverConnected channels that have not reached their source since the server started
 */
public record ServerImpairments(
        boolean refusesClients,
        String appliersWaitFor,
        Optional<Blockage> heldLock,
        List<String> missingPrivileges,
        Map<String, String> unanswered,
        List<String> channelsWithoutAccount,
        List<String> channelsNeverConnected) {

    public static final ServerImpairments NONE = new ServerImpairments(false, "");

    public ServerImpairments {
        missingPrivileges = List.copyOf(missingPrivileges);
        channelsWithoutAccount = List.copyOf(channelsWithoutAccount);
        channelsNeverConnected = List.copyOf(channelsNeverConnected);
        unanswered = unanswered.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(unanswered));
    }

    /** Creates a value without missing privileges, failed statements or channel problems. */
    public ServerImpairments(boolean refusesClients, String appliersWaitFor, Optional<Blockage> heldLock) {
        this(refusesClients, appliersWaitFor, heldLock, List.of(), Map.of(), List.of(), List.of());
    }

    /** Creates a value for a server on which no session holds a lock. */
    public ServerImpairments(boolean refusesClients, String appliersWaitFor) {
        this(refusesClients, appliersWaitFor, Optional.empty());
    }

    /** Returns the condition that would delay the promotion of this replica; empty if there is none. */
    public Optional<Blockage> blockage() {
        return appliersWaitFor.isEmpty() ? heldLock : Optional.of(Blockage.APPLIER_WAITING);
    }

    public ServerImpairments withMissingPrivileges(List<String> missing) {
        return new ServerImpairments(
                refusesClients,
                appliersWaitFor,
                heldLock,
                missing,
                unanswered,
                channelsWithoutAccount,
                channelsNeverConnected);
    }

    public ServerImpairments withUnanswered(Map<String, String> errors) {
        return new ServerImpairments(
                refusesClients,
                appliersWaitFor,
                heldLock,
                missingPrivileges,
                errors,
                channelsWithoutAccount,
                channelsNeverConnected);
    }
}
