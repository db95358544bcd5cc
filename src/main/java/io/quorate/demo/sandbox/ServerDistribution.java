package io.quorate.demo.sandbox;

import java.util.List;

/**
 * The server versions that the sandbox supports. Each comes from an archive that the build copies into the servers
 * folder, from {@code bin/fetch-servers}, or from the system.
 */
public enum ServerDistribution {
    /** 5.7.22; master/slave keywords, no dynamic privileges. */
    MYSQL_5_7("MySQL 5.7.22", "mysql-5.7.22", false),
    /** 8.0.12; before the terminology change of 8.0.22 and 8.0.23, no performance_schema.processlist. */
    MYSQL_8_0_12("MySQL 8.0.12", "mysql-8.0.12", false),
    /** 8.0.31; the default for tests. This build has no plugins. */
    MYSQL_8_0("MySQL 8.0.31", "mysql-8.0.31", false),
    /**
     * The 8.4 LTS release, with the semi-sync, Group Replication and clone plugins, and without the master/slave
     * keywords. Needs {@code bin/fetch-servers}.
     */
    MYSQL_8_4("MySQL 8.4", "mysql-8.4", false),
    /** The newest innovation release in Debian unstable. Needs {@code bin/fetch-servers}. */
    MYSQL_9("MySQL 9", "mysql-9", false),
    /** 10.11, from the system or from {@code bin/fetch-servers}. */
    MARIADB_10_11("MariaDB 10.11", "mariadb-10.11", true),
    /** 11.4.5; needs no library that a fresh Debian lacks, so it is the fallback. */
    MARIADB_11_4("MariaDB 11.4.5", "mariadb-11.4.5", true),
    /** The 11.8 LTS release, from Debian 13. Needs {@code bin/fetch-servers}. */
    MARIADB_11_8("MariaDB 11.8", "mariadb-11.8", true);

    private final String label;
    private final String folder;
    private final boolean mariaDb;

    ServerDistribution(String label, String folder, boolean mariaDb) {
        this.label = label;
        this.folder = folder;
        this.mariaDb = mariaDb;
    }

    /** The versions that have semi-sync, in order of preference. The first needs no {@code bin/fetch-servers}. */
    public static List<ServerDistribution> withSemiSync() {
        return List.of(MARIADB_11_4, MYSQL_8_4, MARIADB_10_11);
    }

    /** The versions to try when no plugin is needed, in order of preference. */
    public static List<ServerDistribution> preferred() {
        return List.of(MYSQL_8_0, MARIADB_11_4, MYSQL_8_4, MYSQL_9, MARIADB_10_11);
    }

    public boolean isMariaDb() {
        return mariaDb;
    }

    /** Whether the build downloads this version as an archive. */
    boolean comesAsArchive() {
        return this != MYSQL_8_4 && this != MYSQL_9 && this != MARIADB_10_11 && this != MARIADB_11_8;
    }

    /** Name of the archive in the servers folder. */
    String archive() {
        return folder + ".jar";
    }

    /** Name of its folder in the cache. */
    String folder() {
        return folder;
    }

    @Override
    public String toString() {
        return label;
    }
}
