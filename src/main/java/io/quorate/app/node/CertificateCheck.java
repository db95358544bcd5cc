package io.quorate.app.node;

import io.quorate.base.tls.PassphrasePrompt;
import io.quorate.base.tls.Pem;
import io.quorate.base.tls.Reloading;
import io.quorate.base.tls.TlsContexts;
import io.quorate.config.CertificateFile;
import io.quorate.config.Configuration;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.control.diagnose.supervision.health.HealthCheck;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the certificates of this node that expire soon. Like the node's connections, it keeps the previous
 * certificate while a replacement is unusable.
 */
final class CertificateCheck implements HealthCheck {

    /** The last quarter of the warning period is critical. */
    private static final int CRITICAL_DIVISOR = 4;

    private record Expiry(CertificateFile file, Instant time) {}

    private final Map<CertificateFile, Reloading<List<X509Certificate>>> loadedFiles = new HashMap<>();
    private volatile Optional<HealthProblem> problem = Optional.empty();

    @Override
    public Optional<HealthProblem> tick() {
        return problem;
    }

    /** Reads files, so it must not run on the thread of the health checks. Called by one thread. */
    void refresh(Configuration configuration, Instant wallTime) {
        Map<CertificateFile, List<X509Certificate>> contents = read(CertificateFile.inUse(configuration));
        List<X509Certificate> presented = contents.entrySet().stream()
                .filter(entry -> entry.getKey().privateKey().isPresent())
                .flatMap(entry -> entry.getValue().stream())
                .toList();
        Duration warningPeriod = Duration.ofDays(configuration.get(HttpSecurityKeys.CERTIFICATE_WARNING_DAYS));
        List<Expiry> expiries = contents.entrySet().stream()
                .map(entry -> new Expiry(
                        entry.getKey(),
                        entry.getKey().privateKey().isPresent()
                                ? expiryOfChain(entry.getValue())
                                : expiryOfCas(entry.getValue(), presented)))
                .filter(expiry -> expiry.time().isBefore(wallTime.plus(warningPeriod)))
                .sorted(Comparator.comparing(Expiry::time)
                        .thenComparing(expiry -> expiry.file().path()))
                .toList();
        Instant criticalUntil = wallTime.plus(warningPeriod.dividedBy(CRITICAL_DIVISOR));
        problem = expiries.stream()
                .findFirst()
                .map(first -> new HealthProblem(
                        codeFor(first.time(), wallTime, criticalUntil),
                        expiries.stream()
                                .map(expiry -> describe(expiry, wallTime))
                                .collect(Collectors.joining("; "))));
    }

    private static Code codeFor(Instant expiry, Instant now, Instant criticalUntil) {
        if (expiry.isBefore(now)) {
            return Code.CERTIFICATE_EXPIRED;
        }
        return expiry.isBefore(criticalUntil) ? Code.CERTIFICATE_CRITICAL : Code.CERTIFICATE_EXPIRING;
    }

    private static String describe(Expiry expiry, Instant now) {
        return (expiry.file().privateKey().isPresent() ? "the certificate " : "the CA certificate ")
                + expiry.file().path()
                + (expiry.time().isAfter(now) ? " expires at " : " expired at ")
                + expiry.time();
    }

    private Map<CertificateFile, List<X509Certificate>> read(List<CertificateFile> files) {
        loadedFiles.keySet().retainAll(files);
        Map<CertificateFile, List<X509Certificate>> contents = new HashMap<>();
        for (CertificateFile file : files) {
            try {
                contents.put(
                        file,
                        loadedFiles
                                .computeIfAbsent(file, CertificateCheck::load)
                                .get());
            } catch (IllegalArgumentException neverUsable) {
                // The configuration check or the connection that needs the file reports this.
            }
        }
        return contents;
    }

    private static Reloading<List<X509Certificate>> load(CertificateFile file) {
        Supplier<List<X509Certificate>> loader = () -> {
            file.privateKey()
                    .ifPresent(key -> TlsContexts.keyManager(file.path(), key, PassphrasePrompt::cachedPassphrase));
            return Pem.certificates(file.path());
        };
        return new Reloading<>(
                Stream.concat(Stream.of(file.path()), file.privateKey().stream())
                        .toList(),
                loader);
    }

    private static Instant expiryOfChain(List<X509Certificate> chain) {
        return chain.stream()
                .map(CertificateCheck::expiry)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * A CA file may also hold retired or unrelated CAs. It lasts as long as the CAs that signed the node's own
     * certificates or, if it has none of those, until its last CA expires.
     */
    private static Instant expiryOfCas(List<X509Certificate> cas, List<X509Certificate> presented) {
        return presented.stream()
                .flatMap(certificate -> latestExpiry(cas.stream().filter(ca -> hasSigned(ca, certificate))).stream())
                .min(Comparator.naturalOrder())
                .or(() -> latestExpiry(cas.stream()))
                .orElseThrow();
    }

    private static Optional<Instant> latestExpiry(Stream<X509Certificate> certificates) {
        return certificates.map(CertificateCheck::expiry).max(Comparator.naturalOrder());
    }

    private static boolean hasSigned(X509Certificate ca, X509Certificate certificate) {
        if (!ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }

    private static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }
}
