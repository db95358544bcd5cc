package io.quorate.config;

import io.quorate.kv.etcd.EtcdSettings;
import io.quorate.settings.PublishingKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/** Settings that an external key-value store may reject. */
final class PublishingChecks {

    private PublishingChecks() {}

    static void check(Configuration c, Checks checks) {
        if (c.optionalText(PublishingKeys.ETCD_CERT_FILE)
                .filter(PublishingChecks::hasCommonName)
                .isPresent()) {
            checks.warn(
                    PublishingKeys.ETCD_CERT_FILE, "EtcdCertFile has a Common Name. " + EtcdSettings.COMMON_NAME_LIMIT);
        }
    }

    private static boolean hasCommonName(String file) {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            X509Certificate certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream().anyMatch(part -> part.getType().equalsIgnoreCase("CN"));
        } catch (IOException | CertificateException | InvalidNameException | InvalidPathException unreadable) {
            // Opening the store reports an unreadable file.
            return false;
        }
    }
}
