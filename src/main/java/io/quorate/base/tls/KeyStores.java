package io.quorate.base.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Reads PKCS #12 and JKS files that have an empty password. Quorate accepts them in place of PEM files. */
final class KeyStores {

    private KeyStores() {}

    /**
     * Opens the file as a key store. Empty if it is not one; the PEM reader then reports what is wrong with the file.
     */
    static Optional<KeyStore> open(Path file) {
        try {
            return Optional.of(KeyStore.getInstance(file.toFile(), new char[0]));
        } catch (GeneralSecurityException | IOException | IllegalArgumentException notAStore) {
            return Optional.empty();
        }
    }

    static List<X509Certificate> certificates(KeyStore store) throws GeneralSecurityException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                certificates.add(certificate);
            }
        }
        return certificates;
    }
}
