package io.quorate.health.alerts.send;

import static io.quorate.health.alerts.AlertFixtures.START;
import static io.quorate.health.alerts.AlertFixtures.alert;
import static io.quorate.health.alerts.AlertFixtures.receiver;
import static io.quorate.health.alerts.AlertFixtures.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.model.Secret;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Notification.Status;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.alerts.Receiver.MailTls;
import jakarta.mail.MessagingException;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends mail to GreenMail on loopback. */
class EmailSenderTest {

    private static final String PASSWORD = "secret-password";

    private final ServerSetup smtp = setup(ServerSetup.PROTOCOL_SMTP);
    private final ServerSetup smtps = setup(ServerSetup.PROTOCOL_SMTPS);
    private final GreenMail server = new GreenMail(new ServerSetup[] {smtp, smtps});

    private static ServerSetup setup(String protocol) {
        ServerSetup setup = new ServerSetup(FreePort.allocate(), "127.0.0.1", protocol);
        setup.setServerStartupTimeout(60_000);
        setup.setStartTlsEnabled(false);
        return setup;
    }

    @BeforeEach
    void startServer() {
        server.start();
        server.setUser("quorate@example.com", "quorate", PASSWORD);
    }

    @AfterEach
    void stopServer() {
        server.stop();
    }

    @Test
    void eachRecipientGetsOneMailInWhichUserTextForgesNoHeader()
            throws DeliveryException, MessagingException, IOException {
        send(smtp, MailTls.NONE, PASSWORD);

        assertThat(server.getReceivedMessages()).hasSize(2);
        MimeMessage mail = server.getReceivedMessages()[0];
        assertThat(mail.getSubject()).isEqualTo("[CRITICAL] shop: Café is down.\\r\\nX-Forged: 1 (and 1 more)");
        assertThat(mail.getHeader("X-Forged")).isNull();
        assertThat(mail.getContentType()).startsWith("text/plain");
        assertThat((String) mail.getContent())
                .contains("Café", "quorate-client ack-cluster-recoveries shop", "/#/cluster/shop", "[RESOLVED]");
    }

    @Test
    void aRejectedLoginNamesNoPassword() {
        assertThatThrownBy(() -> send(smtp, MailTls.NONE, "secret-but-wrong"))
                .isInstanceOf(DeliveryException.class)
                .hasMessageContaining("login")
                .hasMessageNotContaining("secret");
        assertThat(server.getReceivedMessages()).isEmpty();
    }

    @Test
    void sendsNothingToAServerThatLacksStartTls() {
        assertThatThrownBy(() -> send(smtp, MailTls.STARTTLS, PASSWORD))
                .isInstanceOf(DeliveryException.class)
                .hasMessageContaining("STARTTLS");
        assertThat(server.getReceivedMessages()).isEmpty();
    }

    @Test
    void sendsNothingToAServerWithAnUntrustedCertificate() {
        assertThatThrownBy(() -> send(smtps, MailTls.IMPLICIT, PASSWORD))
                .isInstanceOf(DeliveryException.class)
                .hasMessageContaining("PKIX");
        assertThat(server.getReceivedMessages()).isEmpty();
    }

    private static void send(ServerSetup setup, MailTls tls, String password) throws DeliveryException {
        Receiver.Email target = new Receiver.Email(
                "127.0.0.1",
                setup.getPort(),
                tls,
                Optional.of(new Receiver.Login("quorate", Secret.of(password))),
                "quorate@example.com",
                List.of("a@example.com", "b@example.com"));
        Sender.of(receiver("mail", target), settings())
                .send(
                        List.of(
                                Notification.pending("mail", alert("1", "Café is down.\r\nX-Forged: 1"), Status.FIRING),
                                Notification.pending("mail", alert("2", "A replica lags."), Status.RESOLVED)),
                        START);
    }
}
