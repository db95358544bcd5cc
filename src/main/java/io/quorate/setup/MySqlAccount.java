package io.quorate.setup;

import io.quorate.config.keys.Key;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.model.Secret;
import java.util.Locale;

/** The two MySQL accounts of an installation. All clusters share them. */
public enum MySqlAccount {
    REPLICATION("replication-password"),
    MONITORING("mysql-password");

    /** The file in a node's {@code /etc/quorate} that holds the password. */
    public final String fileName;

    MySqlAccount(String fileName) {
        this.fileName = fileName;
    }

    public Key<String> userKey() {
        return this == REPLICATION ? TopologyKeys.REPLICATION_USER : TopologyKeys.MYSQL_TOPOLOGY_USER;
    }

    public Key<Secret> passwordKey() {
        return this == REPLICATION ? TopologyKeys.REPLICATION_PASSWORD : TopologyKeys.MYSQL_TOPOLOGY_PASSWORD;
    }

    /** The name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
