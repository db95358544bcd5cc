package io.quorate.model;

import java.util.List;
import java.util.Optional;

/**
 * What keeps a server that answers from doing its work, as it says itself.
 *
 * @param refusesClients whether it has refused connections of late since it had as many as it may have
 * @param appliersWaitFor what threads that apply replicated changes wait for, in the server's words: a lock or space on
 *     the disk; empty when they wait for neither, or have nothing to apply
 * @param heldLock a lock that a session holds on a replica; probes see it only in MySQL's performance schema
 * @param missingPrivileges what the topology account lacks on the server, see {@link Privileges}
 */
public record Hindrances(
        boolean refusesClients, String appliersWaitFor, Optional<Blockage> heldLock, List<String> missingPrivileges) {

    public static final Hindrances NONE = new Hindrances(false, "");

    public Hindrances {
        missingPrivileges = List.copyOf(missingPrivileges);
    }

    /** With all privileges. */
    public Hindrances(boolean refusesClients, String appliersWaitFor, Optional<Blockage> heldLock) {
        this(refusesClients, appliersWaitFor, heldLock, List.of());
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
        return new Hindrances(refusesClients, appliersWaitFor, heldLock, missing);
    }
}
