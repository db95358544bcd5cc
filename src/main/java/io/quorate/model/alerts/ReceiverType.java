package io.quorate.model.alerts;

import java.util.Locale;

/** The protocol that a receiver of alerts speaks. */
public enum ReceiverType {
    SLACK,
    PAGERDUTY,
    ALERTMANAGER,
    EMAIL;

    /** The name in the configuration and in the API. */
    public String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
