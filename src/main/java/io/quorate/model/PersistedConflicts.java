package io.quorate.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds values stored by {@code SET PERSIST} that would conflict with a server's role as primary or replica after its
 * next restart.
 */
public final class PersistedConflicts {

    private static final String SOURCE_SIDE = "rpl_semi_sync_source_enabled";
    private static final String REPLICA_SIDE = "rpl_semi_sync_replica_enabled";

    private final Instance server;
    private final List<String> found = new ArrayList<>();

    private PersistedConflicts(Instance server) {
        this.server = server;
    }

    /** One sentence for each conflict, for a server that is or will become a replica. */
    public static List<String> asReplica(Instance server) {
        PersistedConflicts conflicts = new PersistedConflicts(server);
        conflicts.addWritable("as a replica it would accept writes");
        conflicts.add("offline_mode", true, "it would refuse clients");
        conflicts.add("skip_replica_start", true, "as a replica it would not start replicating");
        conflicts.add(SOURCE_SIDE, true, "as a replica its applier would wait for semi-sync acknowledgements");
        if (server.semiSync().replicaEnabled() || server.semiSync().sourceEnabled()) {
            conflicts.add(REPLICA_SIDE, false, "as a replica it would not acknowledge commits");
        }
        return conflicts.found;
    }

    /**
     * One sentence for each conflict, for a server that is or will become the primary.
     *
     * @param usesSemiSync whether its commits are meant to wait for acknowledgements
     */
    public static List<String> asPrimary(Instance server, boolean usesSemiSync) {
        return asPrimary(server, usesSemiSync, false);
    }

    /**
     * Like {@link #asPrimary(Instance, boolean)}.
     *
     * @param isMadeWritable whether Quorate makes a read-only primary writable, so that starting read-only is intended
     */
    public static List<String> asPrimary(Instance server, boolean usesSemiSync, boolean isMadeWritable) {
        PersistedConflicts conflicts = new PersistedConflicts(server);
        if (!isMadeWritable) {
            for (String name : List.of("read_only", "super_read_only")) {
                if (conflicts.is(name, true)) {
                    conflicts.found.add(conflicts.describe(name, true, "as the primary it would refuse writes")
                            + "; enable RecoverNonWriteableMaster, or run set-writeable after a restart");
                }
            }
        }
        conflicts.addWritable("it would accept writes even if a failover has replaced it");
        conflicts.add("offline_mode", true, "it would refuse clients and replicas");
        if (usesSemiSync) {
            conflicts.add(SOURCE_SIDE, false, "as the primary it would commit without semi-sync");
        }
        return conflicts.found;
    }

    private void addWritable(String effect) {
        // super_read_only implies read_only.
        if (!is("super_read_only", true)) {
            add("read_only", false, effect);
        }
        if (server.isSuperReadOnly() || !is("read_only", true)) {
            add("super_read_only", false, effect + " (at least writes by users with the SUPER privilege)");
        }
    }

    private void add(String name, boolean value, String effect) {
        if (is(name, value)) {
            found.add(describe(name, value, effect) + "; remove the setting with RESET PERSIST");
        }
    }

    private boolean is(String name, boolean value) {
        return server.settings().persistedSwitch(name).equals(Optional.of(value));
    }

    private String describe(String name, boolean value, String effect) {
        return server.key() + " has persisted " + name + "=" + (value ? "ON" : "OFF") + ": after a restart, " + effect;
    }
}
