package io.quorate.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What keeps a server that answers from doing its work, as it says itself.
 *
 * @param refusesClients whether it has refused connections of late since it had as many as it may have
 * @param appliersWaitFor what threads that apply replicated changes wait for, in the server's words: a lock or space on
 *     the disk; empty when they wait for neither, or have nothing to apply
 * @param heldLock a lock that a session holds on a replica; probes see it only in MySQL's performance schema
 * @param missingPrivileges what the topology account lacks on the server, see {@link Privileges}
 * @param unanswered the error of each statement that the probe got no answer to; a configured query is named by its key
 * @param channelsWithoutAccount see {@link Instance#losesAccountOnStop}
 * @param channelsNeverConnected channels that have not reached their source since the server started
 */
public record Hindrances(
        boolean refusesClients,
        String appliersWaitFor,
        Optional<Blockage> heldLock,
        List<String> missingPrivileges,
        Map<String, String> unanswered,
        List<String> channelsWithoutAccount,
        List<String> channelsNeverConnected) {

    public static final Hindrances NONE = new Hindrances(false, "");

    public Hindrances {
        missingPrivileges = List.copyOf(missingPrivileges);
        channelsWithoutAccount = List.copyOf(channelsWithoutAccount);
        channelsNeverConnected = List.copyOf(channelsNeverConnected);
        unanswered = unanswered.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(unanswered));
    }

    /** With all privileges. */
    public Hindrances(boolean refusesClients, String appliersWaitFor, Optional<Blockage> heldLock) {
        this(refusesClients, appliersWaitFor, heldLock, List.of(), Map.of(), List.of(), List.of());
    }

    /** Without a held lock. */
    public Hindrances(boolean refusesClients, String appliersWaitFor) {
        this(refusesClients, appliersWaitFor, Optional.empty());
    }

    /** What would delay the promotion of this replica. */
    public Optional<Blockage> blockage() {
        return appliersWaitFor.isEmpty() ? heldLock : Optional.of(Blockage.APPLIER_WAITING);
    }

    public Hindrances withMissingPrivileges(List<String> missing) {
        return new Hindrances(
                refusesClients,
                appliersWaitFor,
                heldLock,
                missing,
                unanswered,
                channelsWithoutAccount,
                channelsNeverConnected);
    }

    public Hindrances withUnanswered(Map<String, String> errors) {
        return new Hindrances(
                refusesClients,
                appliersWaitFor,
                heldLock,
                missingPrivileges,
                errors,
                channelsWithoutAccount,
                channelsNeverConnected);
    }
}
