package io.quorate.jdbc;

import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The present value of each setting of a session, so that another link can get it. They are in the order of their last
 * change, because a JDBC method and a variable can set the same thing.
 */
final class SessionSettings {

    @FunctionalInterface
    interface Setting {
        void applyTo(Link link) throws SQLException;
    }

    private record Entry(long version, Setting setting) {}

    /** An application that keeps setting new variables must not fill the heap. */
    private static final int MAX_ENTRIES = 1_000;

    private final Map<Object, Entry> entries = new LinkedHashMap<>();
    private long version;

    boolean contains(Object key) {
        return entries.containsKey(key);
    }

    /** For a setting that the link already has. */
    void putOrPin(Object key, Setting setting, Link link) {
        if (!put(key, setting, link)) {
            link.pins.add(Pin.Cause.UNKNOWN.pin());
        }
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

    /** Lets a setting that the link already has win over all others. */
    void moveToEnd(Object key, Link link) {
        putOrPin(key, Objects.requireNonNull(entries.get(key)).setting(), link);
    }

    boolean isCurrent(Link link) {
        return link.settingsVersion == version;
    }

    /** Fails if the server refuses a setting, so that no statement runs without it. */
    void applyTo(Link link) throws SQLException {
        for (Entry entry : entries.values()) {
            if (entry.version() > link.settingsVersion) {
                entry.setting().applyTo(link);
                link.settingsVersion = entry.version();
            }
        }
    }
}
