package io.quorate.sim.server;

import io.quorate.model.ServerVersion;

/** The database products that the simulation supports. */
public enum Flavor {
    MYSQL("8.0.31", "MySQL Community Server - GPL"),
    MARIADB("11.4.5-MariaDB-log", "MariaDB Server");

    private final String versionString;
    private final String versionComment;

    Flavor(String versionString, String versionComment) {
        this.versionString = versionString;
        this.versionComment = versionComment;
    }

    ServerVersion version() {
        return ServerVersion.parse(versionString, versionComment);
    }
}
