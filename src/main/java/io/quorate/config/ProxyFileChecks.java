package io.quorate.config;

import io.quorate.base.tls.Passphrases;
import io.quorate.base.tls.Pem;
import io.quorate.base.tls.TlsContexts;
import io.quorate.config.Finding.Severity;
import io.quorate.config.keys.ProxyKeys;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the certificate and key files of {@code Proxies}. Without them, a proxy follows no failover. */
final class ProxyFileChecks {

    private ProxyFileChecks() {}

    static Stream<Finding> of(Configuration config, Path directory, Passphrases passphrases) {
        return config.get(ProxyKeys.PROXIES).values().stream()
                .flatMap(proxy -> CertificateFile.of(proxy).stream())
                .distinct()
                .flatMap(file -> check(config, file, directory, passphrases).stream());
    }

    private static Optional<Finding> check(
            Configuration config, CertificateFile file, Path directory, Passphrases passphrases) {
        Path certificates = directory.resolve(file.path());
        try {
            Pem.certificates(certificates);
            file.privateKey()
                    .ifPresent(key -> TlsContexts.keyManager(certificates, directory.resolve(key), passphrases));
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(new Finding(
                    e instanceof Pem.PassphraseNeeded ? Severity.WARNING : Severity.ERROR,
                    config.location(ProxyKeys.PROXIES),
                    Optional.of(ProxyKeys.PROXIES.name()),
                    ProxyKeys.PROXIES + ": " + e.getMessage()));
        }
    }
}
