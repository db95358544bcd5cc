package io.quorate.consensus.raft.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import io.quorate.app.cluster.Certificates;
import io.quorate.client.ClientTls;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests what a node logs about rejected TLS peers. Two SSL engines talk directly, without a network. */
class TlsFailureLogTest {

    private static final int BUFFER_BYTES = 64 * 1024;

    private final Logger logger = (Logger) LoggerFactory.getLogger(TlsFailureLog.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    Path folder;

    private Certificates certificates;

    @BeforeEach
    void createAuthoritiesAndCaptureLog() throws Exception {
        certificates = new Certificates(folder);
        certificates.createAuthority("ca");
        certificates.createAuthority("other");
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopCapturingLog() {
        logger.detachAppender(log);
    }

    @Test
    void anUntrustedCertificateIsLoggedOnceDespiteRetries() throws Exception {
        PemTlsEngines node = engines("ca", "node");
        PemTlsEngines untrustedPeer = engines("other", "stranger");
        for (int attempt = 0; attempt < 3; attempt++) {
            SSLEngine client = untrustedPeer.createClientSSLEngine("127.0.0.1", 1);
            assertThatThrownBy(() -> handshake(client, node.createServerSSLEngine("127.0.0.1", 1)))
                    .isInstanceOf(SSLException.class);
        }
        assertThat(messages())
                .singleElement()
                .asString()
                .endsWith("the peer's certificate (CN=stranger for 127.0.0.1, issued by CN=other) is not signed by"
                        + " a CA that this node trusts");
    }

    @Test
    void aPeerWithoutACertificateOrWithoutTlsIsLogged() throws Exception {
        PemTlsEngines node = engines("ca", "node");
        SSLEngine clientWithoutCertificate =
                ClientTls.trusting(folder.resolve("ca.crt"), "").createSSLEngine("127.0.0.1", 1);
        clientWithoutCertificate.setUseClientMode(true);
        assertThatThrownBy(() -> handshake(clientWithoutCertificate, node.createServerSSLEngine("127.0.0.1", 1)))
                .isInstanceOf(SSLException.class);
        ByteBuffer plainTextRequest = ByteBuffer.wrap("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThatThrownBy(() -> node.createServerSSLEngine("127.0.0.1", 1)
                        .unwrap(plainTextRequest, ByteBuffer.allocate(BUFFER_BYTES)))
                .isInstanceOf(SSLException.class);
        assertThat(messages()).hasSize(2);
        assertThat(messages().get(0)).endsWith("the peer presented no certificate");
        assertThat(messages().get(1)).contains("the peer does not use TLS");
    }

    private List<String> messages() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    /** Creates engines that always trust the CA "ca", and present a certificate signed by the given CA. */
    private PemTlsEngines engines(String authority, String name) throws Exception {
        Certificates.IssuedCertificate issuedCertificate = certificates.issue(authority, name, "IP:127.0.0.1");
        return new PemTlsEngines(ConfigFactory.parseMap(Map.of(
                "certificate", issuedCertificate.certificate().toString(),
                "private-key", issuedCertificate.key().toString(),
                "authority", folder.resolve("ca.crt").toString())));
    }

    private static void handshake(SSLEngine client, SSLEngine server) throws SSLException {
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        client.beginHandshake();
        for (int round = 0; round < 20; round++) {
            handshakeStep(client, toClient, toServer);
            handshakeStep(server, toServer, toClient);
        }
    }

    private static void handshakeStep(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        in.flip();
        engine.unwrap(in, ByteBuffer.allocate(BUFFER_BYTES));
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
        engine.wrap(ByteBuffer.allocate(0), out);
    }
}
