package io.quorate.config.keys;

import io.quorate.model.alerts.Receiver;
import java.util.Map;

/** Keys for sending findings and recoveries to chat, paging and mail systems. */
public final class AlertKeys {

    static final Area AREA = new Area("Alerts");

    public static final Key<Map<String, Receiver>> ALERT_RECEIVERS = AREA.alertReceivers("AlertReceivers")
            .from(Origin.QUORATE)
            .doc("The [receivers of alerts](alerts.md#receivers), by name: Slack, PagerDuty, Alertmanager or email.");
    public static final Key<Integer> ALERT_DELAY_SECONDS = AREA.nonNegativeInteger("AlertDelaySeconds", 15)
            .between(1, 3600)
            .from(Origin.QUORATE)
            .doc("How long a finding must last before it is sent.");
    public static final Key<Integer> ALERT_RESOLVE_DELAY_SECONDS = AREA.nonNegativeInteger(
                    "AlertResolveDelaySeconds", 30)
            .between(1, 3600)
            .from(Origin.QUORATE)
            .doc("How long a finding must be absent before its resolution is sent.");
    public static final Key<String> ALERT_SOURCE = AREA.text("AlertSource", "quorate")
            .from(Origin.QUORATE)
            .doc("Names this installation in alerts. Installations that share a receiver need different names.");
    public static final Key<String> ALERT_WEB_URL = AREA.text("AlertWebURL")
            .from(Origin.QUORATE)
            .doc("The address at which people open the web UI. If set, alerts link to it.");

    private AlertKeys() {}
}
