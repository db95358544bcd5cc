package io.quorate.sandbox;

/**
 * Semi-sync replication set up to lose nothing: a commit is answered once replicas have it, however long that takes. Every
 * server acknowledges as a replica; only the primary waits, since the applier of a waiting replica would wait, too.
 */
public final class Lossless {

    private static final String[] MYSQL = {
        "plugin-load-add=semisync_source.so",
        "plugin-load-add=semisync_replica.so",
        "loose-rpl_semi_sync_replica_enabled=ON",
        "loose-rpl_semi_sync_source_timeout=3600000"
    };

    private static final String[] MARIADB = {
        "rpl_semi_sync_slave_enabled=ON",
        "rpl_semi_sync_master_timeout=3600000",
        "rpl_semi_sync_master_wait_point=AFTER_SYNC"
    };

    private Lossless() {}

    /** The sandbox's builds of MySQL before 8.4 come without the semi-sync plugins. */
    public static boolean isAvailable(ServerDistribution distribution) {
        return distribution.isMariaDb()
                || distribution == ServerDistribution.MYSQL_8_4
                || distribution == ServerDistribution.MYSQL_9;
    }

    /** Of each server. */
    public static String[] options(ServerDistribution distribution) {
        return (distribution.isMariaDb() ? MARIADB : MYSQL).clone();
    }

    /** From now on the server waits for acknowledgements, or no longer. */
    public static void await(SandboxServer primary, boolean isWanted) {
        primary.execute("SET GLOBAL " + variable(primary) + " = " + (isWanted ? 1 : 0));
    }

    /** Whether the server waits for acknowledgements. */
    public static boolean isAwaited(SandboxServer server) {
        return server.queryOne("SELECT @@GLOBAL." + variable(server))
                .orElseThrow()
                .equals("1");
    }

    private static String variable(SandboxServer server) {
        return "rpl_semi_sync_" + (server.distribution().isMariaDb() ? "master" : "source") + "_enabled";
    }
}
