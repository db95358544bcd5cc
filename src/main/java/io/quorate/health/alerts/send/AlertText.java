package io.quorate.health.alerts.send;

import io.quorate.model.Printable;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.Notification;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The wording that all types of receivers share.
 *
 * @param source the name of this installation
 */
record AlertText(String source, Optional<String> webUrl) {

    private static final int MAX_LINE_LENGTH = 1_000;

    /** The severity of an open alert, or the reason why the alert was closed. */
    static String label(Notification notification) {
        return switch (notification.status()) {
            case FIRING, EVENT -> notification.alert().severity().name();
            case RESOLVED -> "RESOLVED";
            case SILENCED -> "SILENCED BY DOWNTIME";
            case DOWNGRADED -> "DOWNGRADED";
        };
    }

    static String severity(Alert alert) {
        return alert.severity().name().toLowerCase(Locale.ROOT);
    }

    /** One line with the cluster and the message. */
    String summary(Alert alert) {
        return line((alert.isAboutService() ? source : alert.cluster()) + ": " + alert.message());
    }

    /** The summary with its label. The message of a closed alert is marked as no longer current. */
    String headline(Notification notification) {
        return "[" + label(notification) + "] "
                + (notification.status() == Notification.Status.RESOLVED ? "Was: " : "")
                + summary(notification.alert());
    }

    /** The alert's page in the web UI. */
    Optional<String> link(Alert alert) {
        return webUrl.map(url -> alert.isAboutService()
                ? url + "/"
                : url + "/#/cluster/"
                        + URLEncoder.encode(alert.cluster(), StandardCharsets.UTF_8)
                                .replace("+", "%20"));
    }

    /** The fields of an alert that are not empty, by name. */
    static Map<String, String> details(Alert alert) {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("code", alert.code());
        details.put("cluster", alert.cluster());
        details.put("server", alert.server());
        details.put("since", alert.since().truncatedTo(ChronoUnit.SECONDS).toString());
        details.put("action", alert.action());
        details.put("command", alert.command());
        details.values().removeIf(String::isEmpty);
        details.replaceAll((name, value) -> line(value));
        return details;
    }

    /** Escapes control characters, so that text from a server or user cannot forge a line or a mail header. */
    static String line(String text) {
        return truncate(Printable.escapeLine(text), MAX_LINE_LENGTH);
    }

    static String truncate(String text, int maxCodePoints) {
        return text.codePointCount(0, text.length()) <= maxCodePoints
                ? text
                : text.substring(0, text.offsetByCodePoints(0, maxCodePoints - 1)) + "…";
    }
}
