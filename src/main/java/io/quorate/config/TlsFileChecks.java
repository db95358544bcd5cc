package io.quorate.config;

import io.quorate.config.Finding.Severity;
import io.quorate.settings.BackendKeys;
import io.quorate.settings.HttpSecurityKeys;
import io.quorate.settings.Key;
import io.quorate.settings.OidcKeys;
import io.quorate.settings.ProcessKeys;
import io.quorate.settings.PublishingKeys;
import io.quorate.settings.RaftKeys;
import io.quorate.settings.TopologyKeys;
import io.quorate.tls.PassphrasePrompt;
import io.quorate.tls.Passphrases;
import io.quorate.tls.Pem;
import io.quorate.tls.TlsContexts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks that the certificate and key files named in a configuration can be read and used. */
public final class TlsFileChecks {

    private final Configuration config;
    private final Path directory;
    private final Passphrases passphrases;
    private final List<Finding> findings = new ArrayList<>();

    private TlsFileChecks(Configuration configuration, Path directory, Passphrases passphrases) {
        this.config = configuration;
        this.directory = directory;
        this.passphrases = passphrases;
    }

    /**
     * Runs the checks when a node starts. Also prompts for the passphrases of encrypted keys, before any connection
     * needs them.
     */
    public static List<Finding> checkAtStartup(Configuration configuration) {
        return of(configuration, Path.of(""), PassphrasePrompt::ask);
    }

    static List<Finding> of(Configuration configuration, Path directory, Passphrases passphrases) {
        TlsFileChecks checks = new TlsFileChecks(configuration, directory, passphrases);
        checks.checkListenerFiles();
        checks.checkClientFiles();
        return checks.findings.stream().distinct().toList();
    }

    private void checkListenerFiles() {
        if (config.get(HttpSecurityKeys.USE_SSL)
                && config.get(ProcessKeys.LISTEN_SOCKET).isEmpty()) {
            checkCertificateAndKey(
                    Severity.ERROR, HttpSecurityKeys.SSL_CERT_FILE, HttpSecurityKeys.SSL_PRIVATE_KEY_FILE);
            checkFile(Severity.ERROR, HttpSecurityKeys.SSL_CA_FILE, TlsFileChecks::readCertificates);
        }
        if (config.get(RaftKeys.RAFT_ENABLED) && config.get(RaftKeys.RAFT_TLS_ENABLED)) {
            checkCertificateAndKey(
                    Severity.ERROR,
                    keyOrFallback(RaftKeys.RAFT_TLS_CERT_FILE, HttpSecurityKeys.SSL_CERT_FILE),
                    keyOrFallback(RaftKeys.RAFT_TLS_PRIVATE_KEY_FILE, HttpSecurityKeys.SSL_PRIVATE_KEY_FILE));
            checkFile(
                    Severity.ERROR,
                    keyOrFallback(RaftKeys.RAFT_TLS_CA_FILE, HttpSecurityKeys.SSL_CA_FILE),
                    TlsFileChecks::readCertificates);
        }
    }

    private void checkClientFiles() {
        // Without MySQLTopologyUseMutualTLS, the files matter only if a server requires TLS.
        Severity mysqlSeverity =
                config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS) ? Severity.ERROR : Severity.WARNING;
        checkCertificateAndKey(
                mysqlSeverity,
                TopologyKeys.MYSQL_TOPOLOGY_SSL_CERT_FILE,
                TopologyKeys.MYSQL_TOPOLOGY_SSL_PRIVATE_KEY_FILE);
        if (!config.get(TopologyKeys.MYSQL_TOPOLOGY_SSL_SKIP_VERIFY)) {
            checkFile(mysqlSeverity, TopologyKeys.MYSQL_TOPOLOGY_SSL_CA_FILE, TlsFileChecks::readCertificates);
        }
        if (config.get(BackendKeys.BACKEND_DB).equals("mysql")
                && config.get(BackendKeys.MYSQL_ORCHESTRATOR_USE_MUTUAL_TLS)) {
            checkCertificateAndKey(
                    Severity.ERROR,
                    BackendKeys.MYSQL_ORCHESTRATOR_SSL_CERT_FILE,
                    BackendKeys.MYSQL_ORCHESTRATOR_SSL_PRIVATE_KEY_FILE);
            if (!config.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_SKIP_VERIFY)) {
                checkFile(Severity.ERROR, BackendKeys.MYSQL_ORCHESTRATOR_SSL_CA_FILE, TlsFileChecks::readCertificates);
            }
        }
        if (!config.get(PublishingKeys.CONSUL_ADDRESS).isEmpty() && !config.get(PublishingKeys.CONSUL_SKIP_VERIFY)) {
            checkFile(Severity.ERROR, PublishingKeys.CONSUL_CA_FILE, TlsFileChecks::readCertificates);
        }
        if (!config.get(OidcKeys.ISSUER).isEmpty()) {
            checkFile(Severity.ERROR, OidcKeys.CA_FILE, TlsFileChecks::readCertificates);
        }
        if (!config.get(PublishingKeys.ETCD_ADDRESS).isEmpty()) {
            checkCertificateAndKey(
                    Severity.ERROR,
                    PublishingKeys.ETCD_CERT_FILE,
                    keyOrFallback(PublishingKeys.ETCD_KEY_FILE, PublishingKeys.ETCD_CERT_FILE));
            checkFile(Severity.ERROR, PublishingKeys.ETCD_CA_FILE, TlsFileChecks::readCertificates);
        }
    }

    /** A method reference to {@code Pem} would load Bouncy Castle at every start, even without a file to check. */
    private static void readCertificates(Path file) {
        Pem.certificates(file);
    }

    private Key<String> keyOrFallback(Key<String> key, Key<String> fallback) {
        return config.get(key).isEmpty() ? fallback : key;
    }

    private void checkCertificateAndKey(Severity severity, Key<String> certificate, Key<String> privateKey) {
        checkFile(severity, certificate, certificateFile -> {
            Pem.certificates(certificateFile);
            checkFile(
                    severity,
                    privateKey,
                    privateKeyFile -> TlsContexts.keyManager(certificateFile, privateKeyFile, passphrases));
        });
    }

    private void checkFile(Severity severity, Key<String> key, Consumer<Path> reader) {
        try {
            config.optionalText(key).map(directory::resolve).ifPresent(reader);
        } catch (IllegalArgumentException e) {
            findings.add(new Finding(
                    e instanceof Pem.PassphraseNeeded ? Severity.WARNING : severity,
                    config.location(key),
                    Optional.of(key.name()),
                    key + ": " + e.getMessage()));
        }
    }
}
