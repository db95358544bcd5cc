package io.quorate.health.alerts.send;

import io.quorate.base.tls.TlsContexts;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.alerts.Receiver.MailTls;
import jakarta.mail.AuthenticationFailedException;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends notifications as one plain-text mail over SMTP. The only class that uses the mail library. */
final class EmailSender implements Sender {

    private static final int MAX_SUBJECT_LENGTH = 160;

    private final Receiver.Email target;
    private final AlertText text;
    private final Session session;

    EmailSender(Receiver receiver, Receiver.Email target, AlertText text) {
        this.target = target;
        this.text = text;
        Properties properties = new Properties();
        properties.put("mail.from", target.from());
        properties.put("mail.smtp.host", target.host());
        properties.put("mail.smtp.port", String.valueOf(target.port()));
        for (String timeout : List.of("connectiontimeout", "timeout", "writetimeout")) {
            properties.put(
                    "mail.smtp." + timeout, String.valueOf(receiver.timeout().toMillis()));
        }
        // One mistyped address must not keep the alert from the other recipients.
        properties.put("mail.smtp.sendpartial", "true");
        // The server has accepted the mail before QUIT, so an error at that point must not cause a retry.
        properties.put("mail.smtp.quitwait", "false");
        properties.put("mail.smtp.starttls.enable", String.valueOf(target.tls() == MailTls.STARTTLS));
        properties.put("mail.smtp.starttls.required", String.valueOf(target.tls() == MailTls.STARTTLS));
        properties.put("mail.smtp.ssl.enable", String.valueOf(target.tls() == MailTls.IMPLICIT));
        properties.put("mail.smtp.ssl.checkserveridentity", "true");
        properties.put("mail.smtp.socketFactory.fallback", "false");
        receiver.caFile()
                .map(file -> TlsContexts.trusting(Path.of(file)).getSocketFactory())
                .ifPresent(factory -> properties.put("mail.smtp.ssl.socketFactory", factory));
        this.session = Session.getInstance(properties);
    }

    @Override
    public void send(List<Notification> notifications, Instant now) throws DeliveryException {
        try {
            MimeMessage message = message(notifications);
            if (target.login().isPresent()) {
                Receiver.Login login = target.login().get();
                Transport.send(message, login.user(), login.password().reveal());
            } else {
                Transport.send(message);
            }
        } catch (AuthenticationFailedException e) {
            // The server's reply is left out, because it may repeat the encoded password.
            throw new DeliveryException("the mail server rejected the login; check \"user\" and \"password\"");
        } catch (MessagingException e) {
            boolean isPartial = e instanceof SendFailedException failure
                    && failure.getValidSentAddresses() != null
                    && failure.getValidSentAddresses().length > 0;
            throw new DeliveryException(
                    (isPartial ? "some recipients were rejected: " : "the mail was not sent: ") + describe(e),
                    Duration.ZERO,
                    isPartial);
        }
    }

    private MimeMessage message(List<Notification> notifications) throws MessagingException {
        MimeMessage message = new MimeMessage(session);
        message.setFrom(new InternetAddress(target.from()));
        for (String recipient : target.to()) {
            message.addRecipient(Message.RecipientType.TO, new InternetAddress(recipient));
        }
        String more = notifications.size() > 1 ? " (and " + (notifications.size() - 1) + " more)" : "";
        message.setSubject(AlertText.truncate(text.headline(notifications.get(0)), MAX_SUBJECT_LENGTH) + more, "UTF-8");
        message.setHeader("Auto-Submitted", "auto-generated");
        message.setText(
                notifications.stream().map(this::format).collect(Collectors.joining("\n")) + "\nSent by "
                        + text.source() + ".\n",
                "UTF-8");
        return message;
    }

    private String format(Notification notification) {
        StringBuilder body = new StringBuilder(text.headline(notification)).append('\n');
        if (!notification.status().isClosing()) {
            AlertText.details(notification.alert())
                    .forEach((name, value) -> body.append("  " + name + ": " + value + "\n"));
            text.link(notification.alert()).ifPresent(link -> body.append("  " + link + "\n"));
        }
        return body.toString();
    }

    private String describe(MessagingException failure) {
        String messages = Stream.<Throwable>iterate(failure, cause -> cause != null, Throwable::getCause)
                .map(cause -> String.valueOf(cause.getMessage()).strip())
                .distinct()
                .limit(3)
                .collect(Collectors.joining(": "));
        return AlertText.line(target.login()
                .map(login -> messages.replace(login.password().reveal(), "***"))
                .orElse(messages));
    }
}
