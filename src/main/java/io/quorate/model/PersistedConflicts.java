package io.quorate.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds values stored by {@code SET PERSIST} that would conflict with a server's role as primary or replica after its
 * next restart.
 */
public final class PersistedConflicts {

    private static final String SEMI_SYNC_SOURCE_ENABLED = "rpl_semi_sync_source_enabled";
    private static final String SEMI_SYNC_REPLICA_ENABLED = "rpl_semi_sync_replica_enabled";

    private final Instance server;
    private final List<String> messages = new ArrayList<>();

    private PersistedConflicts(Instance server) {
        this.server = server;
    }

    /** One sentence for each conflict, for a server that is or will become a replica. */
    public static List<String> asReplica(Instance server) {
        PersistedConflicts conflicts = new PersistedConflicts(server);
        conflicts.addIfPersistedWritable("as a replica it would accept writes");
        conflicts.addIfPersistedAs("offline_mode", true, "it would refuse clients");
        conflicts.addIfPersistedAs("skip_replica_start", true, "as a replica it would not start replicating");
        conflicts.addIfPersistedAs(
                SEMI_SYNC_SOURCE_ENABLED, true, "as a replica its applier would wait for semi-sync acknowledgements");
        if (server.semiSync().replicaEnabled() || server.semiSync().sourceEnabled()) {
            conflicts.addIfPersistedAs(
                    SEMI_SYNC_REPLICA_ENABLED, false, "as a replica it would not acknowledge commits");
        }
        return conflicts.messages;
    }

    /**
     * One sentence for each conflict, for a server that is or will become the primary.
     *
     * @param usesSemiSync whether its commits are meant to wait for acknowledgements
     * @param willBeMadeWritable whether Quorate makes a read-only primary writable, so that starting read-only is
     *     intended
     */
    public static List<String> asPrimary(Instance server, boolean usesSemiSync, boolean willBeMadeWritable) {
        PersistedConflicts conflicts = new PersistedConflicts(server);
        // A persisted read_only is no conflict: quorate prepare sets it, so that a replaced primary returns read-only.
        if (!willBeMadeWritable
                && conflicts.isPersistedAs("super_read_only", true)
                && !conflicts.isPersistedAs("read_only", true)) {
            conflicts.messages.add(conflicts.describe("super_read_only", true, "as the primary it would refuse writes")
                    + "; enable RecoverNonWriteableMaster, or run set-writeable after a restart");
        }
        conflicts.addIfPersistedWritable("it would accept writes even if a failover has replaced it");
        conflicts.addIfPersistedAs("offline_mode", true, "it would refuse clients and replicas");
        if (usesSemiSync) {
            conflicts.addIfPersistedAs(
                    SEMI_SYNC_SOURCE_ENABLED, false, "as the primary it would commit without semi-sync");
        }
        return conflicts.messages;
    }

    private void addIfPersistedWritable(String effect) {
        // super_read_only implies read_only.
        if (!isPersistedAs("super_read_only", true)) {
            addIfPersistedAs("read_only", false, effect);
        }
        if (server.isSuperReadOnly() || !isPersistedAs("read_only", true)) {
            addIfPersistedAs("super_read_only", false, effect + " (at least writes by users with the SUPER privilege)");
        }
    }

    private void addIfPersistedAs(String name, boolean value, String effect) {
        if (isPersistedAs(name, value)) {
            messages.add(describe(name, value, effect) + "; remove the setting with RESET PERSIST");
        }
    }

    private boolean isPersistedAs(String name, boolean value) {
        return server.settings().persistedBoolean(name).equals(Optional.of(value));
    }

    private String describe(String name, boolean value, String effect) {
        return server.key() + " has persisted " + name + "=" + (value ? "ON" : "OFF") + ": after a restart, " + effect;
    }
}
