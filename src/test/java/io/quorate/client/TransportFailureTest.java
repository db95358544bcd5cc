package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class TransportFailureTest {

    @Test
    void messageSuggestsTheOtherSchemeWhenHttpAndHttpsAreMixedUp() {
        assertThat(TransportFailure.sentence(new IOException("HTTP/1.1 header parser received no bytes")))
                .endsWith("connect with https://");
        assertThat(TransportFailure.sentence(new SSLException("Unsupported or unrecognized SSL message")))
                .endsWith("connect with http://");
    }

    @Test
    void untrustedCertificateMessageOmitsClassNames() {
        assertThat(TransportFailure.sentence(new SSLHandshakeException(
                        "(certificate_unknown) PKIX path building failed: sun.security.provider.certpath.X: unable")))
                .contains("QUORATE_CA")
                .doesNotContain("sun.");
        assertThat(TransportFailure.sentence(new ConnectException("Connection refused")))
                .isEqualTo("Connection refused");
    }
}
