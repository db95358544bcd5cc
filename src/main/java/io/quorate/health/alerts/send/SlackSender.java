package io.quorate.health.alerts.send;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.model.Secret;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Posts to a Slack incoming webhook. Uses only the field {@code text}, which compatible chat systems also accept. */
record SlackSender(Receiver.Slack target, JsonPoster poster, AlertText text) implements Sender {

    @Override
    public void send(List<Notification> notifications, Instant now) throws DeliveryException {
        String message = notifications.stream().map(this::format).collect(Collectors.joining("\n\n"));
        poster.post(
                target.url(), Secret.NONE, JsonNodeFactory.instance.objectNode().put("text", message));
    }

    private String format(Notification notification) {
        Alert alert = notification.alert();
        List<String> lines = new ArrayList<>(List.of(escape(text.headline(notification))));
        if (!notification.status().isClosing()) {
            if (!alert.action().isEmpty()) {
                lines.add(escape(AlertText.line(alert.action())));
            }
            // A backtick would end the code span, and the rest of the command would be formatted as markup.
            if (!alert.command().isEmpty() && !alert.command().contains("`")) {
                lines.add("`" + escape(AlertText.line(alert.command())) + "`");
            }
            text.link(alert).ifPresent(link -> lines.add(escape(link)));
        }
        return String.join("\n", lines);
    }

    /** Slack reads text in angle brackets as a link or a mention. */
    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
