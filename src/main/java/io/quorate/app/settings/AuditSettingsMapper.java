package io.quorate.app.settings;

import io.quorate.config.Configuration;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.consensus.audit.AuditSettings;
import java.nio.file.Path;
import java.util.Optional;

/** Maps the configuration to the audit settings. */
public final class AuditSettingsMapper {

    private AuditSettingsMapper() {}

    public static AuditSettings settings(Configuration config) {
        return new AuditSettings(
                config.get(ProcessKeys.AUDIT_TO_BACKEND_DB),
                Optional.of(config.get(ProcessKeys.AUDIT_LOG_FILE))
                        .filter(file -> !file.isEmpty())
                        .map(Path::of),
                config.get(ProcessKeys.AUDIT_TO_SYSLOG));
    }
}
