package io.quorate.app.settings;

import io.quorate.config.Configuration;
import io.quorate.config.keys.AlertKeys;
import io.quorate.model.alerts.AlertSettings;
import java.util.List;

/** Maps the configuration to the settings of alerts. */
public final class AlertSettingsMapper {

    private AlertSettingsMapper() {}

    public static AlertSettings settings(Configuration config) {
        return new AlertSettings(
                List.copyOf(config.get(AlertKeys.ALERT_RECEIVERS).values()),
                config.duration(AlertKeys.ALERT_DELAY_SECONDS),
                config.duration(AlertKeys.ALERT_RESOLVE_DELAY_SECONDS),
                config.get(AlertKeys.ALERT_SOURCE),
                config.optionalText(AlertKeys.ALERT_WEB_URL).map(url -> url.replaceFirst("/+$", "")));
    }
}
