package io.quorate.model;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Global variables that affect durability and replication. Names are in lower case and use the current MySQL terms on
 * every version: {@code replica_skip_errors} also stands for {@code slave_skip_errors}.
 *
 * @param values current values; a variable that the server does not have has no entry
 * @param persisted values from {@code SET PERSIST}, which apply after the next restart
 */
public record ServerSettings(Map<String, String> values, Map<String, String> persisted) {

    public static final ServerSettings NONE = new ServerSettings(Map.of(), Map.of());

    public ServerSettings {
        values = Map.copyOf(values);
        persisted = Map.copyOf(persisted);
    }

    /** Normalizes a variable name to the form used as the map key. */
    public static String normalizeName(String name) {
        String lowerCaseName = name.toLowerCase(Locale.ROOT);
        if (lowerCaseName.equals("tx_read_only")) {
            return "transaction_read_only";
        }
        return lowerCaseName.startsWith("gtid_")
                ? lowerCaseName
                : lowerCaseName.replace("slave", "replica").replace("master", "source");
    }

    /** Reverses {@link #normalizeName} for the variables of {@link SettingRule}. */
    public static String nameOn(ServerVersion version, String name) {
        boolean hasNewNames = !version.isMariaDb() && version.isAtLeast(8, 0, 26);
        return (hasNewNames ? name : name.replace("replica", "slave")).replace("source_info", "master_info");
    }

    public Optional<String> value(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** False also when the server lacks the variable. */
    public boolean isOn(String name) {
        return value(name).filter(ServerSettings::isOnValue).isPresent();
    }

    /** The name of a setting other than {@code read_only} that is ON and keeps applications from writing. */
    public Optional<String> settingThatRejectsWrites() {
        return Stream.of("offline_mode", "transaction_read_only", "innodb_read_only")
                .filter(this::isOn)
                .findFirst();
    }

    /** Whether MariaDB 12.3 or later keeps its binary log in InnoDB. It then has no file positions and no semi-sync. */
    public boolean keepsBinlogInEngine() {
        return value("binlog_storage_engine")
                .filter(engine -> !engine.isBlank())
                .isPresent();
    }

    /** Empty when the variable is not persisted. */
    public Optional<Boolean> persistedBoolean(String name) {
        return Optional.ofNullable(persisted.get(name)).map(ServerSettings::isOnValue);
    }

    private static boolean isOnValue(String value) {
        return value.equals("1") || value.equalsIgnoreCase("ON") || value.equalsIgnoreCase("TRUE");
    }
}
