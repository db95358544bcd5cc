package io.quorate.demo.sandbox;

/**
 * Lossless semi-sync: a commit returns only after a replica has received it, however long that takes. Every server
 * enables the replica side. Only the primary enables the source side: on a replica it would block the applier.
 */
public final class LosslessSemiSync {

    private static final String[] MYSQL_OPTIONS = {
        "plugin-load-add=semisync_source.so",
        "plugin-load-add=semisync_replica.so",
        "loose-rpl_semi_sync_replica_enabled=ON",
        "loose-rpl_semi_sync_source_timeout=3600000"
    };

    private static final String[] MARIADB_OPTIONS = {
        "rpl_semi_sync_slave_enabled=ON",
        "rpl_semi_sync_master_timeout=3600000",
        "rpl_semi_sync_master_wait_point=AFTER_SYNC"
    };

    private LosslessSemiSync() {}

    /** The sandbox's builds of MySQL before 8.4 come without the semi-sync plugins. */
    public static boolean isAvailable(ServerDistribution distribution) {
        return distribution.isMariaDb()
                || distribution == ServerDistribution.MYSQL_8_4
                || distribution == ServerDistribution.MYSQL_9;
    }

    /** The start-up options for every server. */
    public static String[] options(ServerDistribution distribution) {
        return (distribution.isMariaDb() ? MARIADB_OPTIONS : MYSQL_OPTIONS).clone();
    }

    public static void setSourceEnabled(SandboxServer primary, boolean isEnabled) {
        primary.execute("SET GLOBAL " + sourceEnabledVariable(primary) + " = " + (isEnabled ? 1 : 0));
    }

    public static boolean isSourceEnabled(SandboxServer server) {
        return server.queryOne("SELECT @@GLOBAL." + sourceEnabledVariable(server))
                .orElseThrow()
                .equals("1");
    }

    private static String sourceEnabledVariable(SandboxServer server) {
        return "rpl_semi_sync_" + (server.distribution().isMariaDb() ? "master" : "source") + "_enabled";
    }
}
