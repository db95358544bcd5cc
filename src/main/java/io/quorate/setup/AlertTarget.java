package io.quorate.setup;

import io.quorate.model.Secret;
import io.quorate.model.alerts.ReceiverType;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * An alert receiver that one value describes. The value is stored in a file of its own.
 *
 * @param secret the integration key for PagerDuty, and otherwise the URL
 */
public record AlertTarget(ReceiverType type, Secret secret) {

    String name() {
        return type.name().toLowerCase(Locale.ROOT);
    }

    String secretFile() {
        return name() + (type == ReceiverType.PAGERDUTY ? "-key" : "-url");
    }

    /** The entry for {@code AlertReceivers}. */
    Map<String, Object> receiver() {
        String reference = "${file:/etc/quorate/" + secretFile() + "}";
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", name());
        if (type == ReceiverType.PAGERDUTY) {
            fields.put("url", "https://events.pagerduty.com/v2/enqueue");
            fields.put("routingKey", reference);
        } else {
            fields.put("url", reference);
        }
        return fields;
    }
}
