package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.probe.ServerProfile;
import io.quorate.adapters.mysql.sql.Cleanup;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner.SessionCallback;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Installs and prepares the semi-sync plugins. {@code INSTALL PLUGIN} is not written to the binary log, and survives a restart. */
final class SemiSyncPlugins {

    private SemiSyncPlugins() {}

    /** The statement writes to a table, so {@code super_read_only} is cleared meanwhile. {@code read_only} stays set. */
    static void install(Session session, ServerProfile profile, SuperReadOnlyPermit permit) throws SQLException {
        List<String> plugins = missingPlugins(profile);
        if (plugins.isEmpty()) {
            return;
        }
        SessionCallback<Boolean> install = _ -> {
            // Fail rather than wait for a backup's lock.
            session.query("SET SESSION lock_wait_timeout = 1");
            try (Cleanup _ = new Cleanup(session, "SET SESSION lock_wait_timeout = DEFAULT")) {
                for (String plugin : plugins) {
                    session.query("INSTALL PLUGIN rpl_semi_sync_" + plugin + " SONAME 'semisync_" + plugin + ".so'");
                }
            }
            return true;
        };
        if (profile.has("super_read_only")) {
            SuperReadOnly.runWithout(session, permit, install);
        } else {
            install.run(session);
        }
    }

    /** The variable counts whole seconds. Its default is 5. */
    static void limitStopWait(Session session, ServerProfile profile) throws SQLException {
        if (profile.version().isMariaDb() && profile.version().isAtLeast(10, 3, 3)) {
            session.query("SET GLOBAL rpl_semi_sync_slave_kill_conn_timeout = "
                    + ServerGateway.SEMI_SYNC_STOP_WAIT.toSeconds());
        }
    }

    /** A server that has one plugin under its old name gets the other under its old name too. */
    static List<String> missingPlugins(ServerProfile profile) {
        boolean usesOldNames = profile.version().isMariaDb()
                || !profile.version().isAtLeast(8, 0, 26)
                || profile.has("rpl_semi_sync_master_enabled")
                || profile.has("rpl_semi_sync_slave_enabled");
        List<String> plugins = new ArrayList<>();
        if (!profile.has(profile.semiSyncSourceVariable())) {
            plugins.add(usesOldNames ? "master" : "source");
        }
        if (!profile.has(profile.semiSyncReplicaVariable())) {
            plugins.add(usesOldNames ? "slave" : "replica");
        }
        return plugins;
    }
}
