package io.quorate.sim.server;

import io.quorate.model.ServerVersion;

/** The database products that the simulation supports. */
public enum Flavor {
    MYSQL("8.0.31", "MySQL Community Server - GPL"),
    MARIADB("11.4.5-MariaDB-log", "MariaDB Server");

    private final String text;
    private final String comment;

    Flavor(String text, String comment) {
        this.text = text;
        this.comment = comment;
    }

    ServerVersion version() {
        return ServerVersion.parse(text, comment);
    }
}
