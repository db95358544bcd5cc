package io.quorate.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The values that a server's global variables should have. Readiness warns from this table, {@code quorate prepare}
 * applies it, and the manual's table is generated from it. A rule does not apply to a server that lacks its variable.
 */
public enum SettingRule {
    LOG_BIN(List.of("ON"), "A server without a binary log can have no replicas."),
    LOG_REPLICA_UPDATES(List.of("ON"), "A replica can be promoted only if it logs the changes that it replicates."),
    BINLOG_FORMAT(
            List.of("ROW", "MIXED"),
            "The rows of a drill do not replicate as statements. `MIXED` is enough, except for a rewind."),
    ENFORCE_GTID_CONSISTENCY(List.of("ON"), "MySQL requires it for `gtid_mode`."),
    GTID_MODE(List.of("ON"), "GTIDs let every replica continue from a new primary."),
    GTID_STRICT_MODE(List.of("ON"), "A MariaDB replica otherwise applies the transactions of a diverged source."),
    SOURCE_INFO_REPOSITORY(List.of("TABLE"), "Quorate reads a MySQL replica's account from `mysql.slave_master_info`."),
    SYNC_BINLOG(List.of("1"), "After a power loss, a primary could restart without commits that its replicas have."),
    /** 3 is MariaDB's value for flushing at both prepare and commit. */
    INNODB_FLUSH_LOG_AT_TRX_COMMIT(List.of("1", "3"), "As for `sync_binlog`."),
    REPLICA_SKIP_ERRORS(
            List.of("OFF", ""), "A replica that skips errors can lack changes although its GTIDs are complete."),
    REPLICA_EXEC_MODE(List.of("STRICT"), "As for `replica_skip_errors`.");

    /** The rules without which a power loss can cost acknowledged commits. */
    public static final List<SettingRule> DURABILITY = List.of(SYNC_BINLOG, INNODB_FLUSH_LOG_AT_TRX_COMMIT);

    /** The rules without which an applier can skip a transaction's changes and still record its GTID as executed. */
    public static final List<SettingRule> STRICT_APPLIER = List.of(REPLICA_SKIP_ERRORS, REPLICA_EXEC_MODE);

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<String> acceptedValues;

    private final String reason;

    SettingRule(List<String> acceptedValues, String reason) {
        this.acceptedValues = acceptedValues;
        this.reason = reason;
    }

    /** Whether the settings are known to follow the rules of {@link #DURABILITY}. */
    public static boolean syncsEveryCommit(ServerSettings settings) {
        return DURABILITY.stream()
                .allMatch(rule ->
                        settings.value(rule.variable()).filter(rule::accepts).isPresent());
    }

    /** The name in {@link ServerSettings}. */
    public String variable() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The name under which that version knows the variable. */
    public String nameOn(ServerVersion version) {
        return ServerSettings.nameOn(version, variable());
    }

    public String wantedValue() {
        return acceptedValues.get(0);
    }

    /** A sentence in Markdown. */
    public String reason() {
        return reason;
    }

    public boolean accepts(String value) {
        // A select list shows a Boolean variable as 1, and SHOW VARIABLES as ON.
        return acceptedValues.contains(value.toUpperCase(Locale.ROOT))
                || (wantedValue().equals("ON") && value.equals("1"));
    }

    /** The server's value, if it breaks the rule. NDB's replication requires {@code IDEMPOTENT}, and sets it itself. */
    public Optional<String> wrongValue(ServerSettings settings, ServerVersion version) {
        return settings.value(variable())
                .filter(value -> !accepts(value) && !(this == REPLICA_EXEC_MODE && version.isNdb()));
    }
}
