package io.quorate.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;

/** The settings of a session in the order of their last change, so that another link can get them. */
final class SessionSettings {

    @FunctionalInterface
    interface Setting {
        void applyTo(Connection connection) throws SQLException;
    }

    private record Entry(long version, Setting setting) {}

    /** An application that keeps sending new {@code SET} statements must not fill the heap. */
    private static final int MAX_ENTRIES = 1_000;

    private final Map<Object, Entry> entries = new LinkedHashMap<>();
    private long version;

    static Setting statement(String sql) {
        return connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        };
    }

    /**
     * Replaces the setting with the same key. Returns false if there is no room for it.
     *
     * @param appliedTo the links that already have the setting
     */
    boolean put(Object key, Setting setting, Link... appliedTo) {
        if (entries.remove(key) == null && entries.size() >= MAX_ENTRIES) {
            return false;
        }
        for (Link link : appliedTo) {
            if (isCurrent(link)) {
                link.settingsVersion++;
            }
        }
        entries.put(key, new Entry(++version, setting));
        return true;
    }

    boolean isCurrent(Link link) {
        return link.settingsVersion == version;
    }

    /** Fails if the server refuses a setting, so that no statement runs without it. */
    void applyTo(Link link) throws SQLException {
        for (Entry entry : entries.values()) {
            if (entry.version() > link.settingsVersion) {
                entry.setting().applyTo(link.connection());
                link.settingsVersion = entry.version();
            }
        }
    }
}
