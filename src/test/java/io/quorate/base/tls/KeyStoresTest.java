package io.quorate.base.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.Certificates;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyStoresTest {

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS"})
    void keyStoreWorksAsTrustStoreAndAsIdentity(String type, @TempDir Path folder) throws Exception {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ca");
        Certificates.IssuedCertificate issuedCertificate = certificates.issue("ca", "client", "DNS:client");
        Passphrases noPassphrases = keyFile -> Optional.empty();
        X509Certificate[] chain = {
            Pem.certificates(issuedCertificate.certificate()).get(0)
        };
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry("client", Pem.privateKey(issuedCertificate.key(), noPassphrases), new char[0], chain);
        Path file = folder.resolve("store");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, new char[0]);
        }

        assertThat(TlsContexts.trustManager(Optional.of(file), /* skipVerify= */ false)
                        .getAcceptedIssuers())
                .isEqualTo(chain);
        assertThat(((X509KeyManager) TlsContexts.keyManager(file, file, noPassphrases)).getCertificateChain("client"))
                .isEqualTo(chain);
    }
}
