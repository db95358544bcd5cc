package io.quorate.control.route.publishing.external;

import io.quorate.adapters.kv.etcd.EtcdSettings;
import io.quorate.base.tls.Pem;
import io.quorate.config.Checks;
import io.quorate.config.Configuration;
import io.quorate.config.keys.PublishingKeys;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/** Warns about settings that an external key-value store may reject. */
public final class PublishingChecks {

    private PublishingChecks() {}

    public static void check(Configuration config, Checks checks) {
        if (config.optionalText(PublishingKeys.ETCD_CERT_FILE)
                .filter(PublishingChecks::hasCommonName)
                .isPresent()) {
            checks.warn(
                    PublishingKeys.ETCD_CERT_FILE, "EtcdCertFile has a Common Name. " + EtcdSettings.COMMON_NAME_HINT);
        }
    }

    private static boolean hasCommonName(String file) {
        try {
            X509Certificate certificate = Pem.certificates(Path.of(file)).get(0);
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream().anyMatch(part -> part.getType().equalsIgnoreCase("CN"));
        } catch (InvalidNameException | IllegalArgumentException unreadable) {
            // No finding here: an unreadable file is reported when the store is opened.
            return false;
        }
    }
}
