package io.quorate.config;

import static io.quorate.config.keys.AlertKeys.ALERT_RECEIVERS;
import static io.quorate.config.keys.AlertKeys.ALERT_SOURCE;
import static io.quorate.config.keys.AlertKeys.ALERT_WEB_URL;

import io.quorate.base.tls.TlsContexts;
import io.quorate.model.alerts.Receiver;
import java.nio.file.Path;

/** Checks the settings of alerts beyond their syntax, so that a mistake is not first noticed during an incident. */
final class AlertChecks {

    private AlertChecks() {}

    static void check(Configuration config, Checks checks) {
        if (!AlertReceiversReader.isName(config.get(ALERT_SOURCE))) {
            checks.error(ALERT_SOURCE, "AlertSource must have " + AlertReceiversReader.NAME_RULE);
        }
        if (config.optionalText(ALERT_WEB_URL)
                .filter(url -> !AlertReceiversReader.isBaseUrl(url))
                .isPresent()) {
            checks.error(
                    ALERT_WEB_URL, "AlertWebURL must be an http:// or https:// URL without a user, query or fragment");
        }
        config.get(ALERT_RECEIVERS).values().forEach(receiver -> check(receiver, checks));
    }

    private static void check(Receiver receiver, Checks checks) {
        String prefix = "AlertReceivers: \"" + receiver.name() + "\" ";
        try {
            receiver.caFile().map(Path::of).ifPresent(TlsContexts::trusting);
        } catch (IllegalArgumentException e) {
            checks.error(ALERT_RECEIVERS, prefix + "has a \"caFile\" that cannot be used: " + e.getMessage());
        }
        if (receiver.target() instanceof Receiver.Email email
                && email.login().isPresent()
                && email.tls() == Receiver.MailTls.NONE) {
            checks.warn(ALERT_RECEIVERS, prefix + "sends its password without encryption; set \"tls\" to \"starttls\"");
        }
        if (receiver.route().clusters().isEmpty() && !receiver.route().includesService()) {
            checks.warn(ALERT_RECEIVERS, prefix + "gets no alerts: \"clusters\" is empty and \"service\" is false");
        }
    }
}
