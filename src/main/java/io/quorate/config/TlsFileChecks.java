package io.quorate.config;

import io.quorate.base.tls.PassphrasePrompt;
import io.quorate.base.tls.Passphrases;
import io.quorate.base.tls.Pem;
import io.quorate.base.tls.TlsContexts;
import io.quorate.config.Finding.Severity;
import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.OidcKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Checks that the certificate and key files named in a configuration can be read and used. */
public final class TlsFileChecks {

    private final Configuration config;
    private final List<Use> uses = new ArrayList<>();

    /** @param severity of an unusable file */
    private record Use(Severity severity, Key<String> certificates, Optional<Key<String>> privateKey) {}

    private TlsFileChecks(Configuration configuration) {
        this.config = configuration;
        addListenerFiles();
        addClientFiles();
    }

    /**
     * Runs the checks when a node starts. Also prompts for the passphrases of encrypted keys, before any connection
     * needs them.
     */
    public static List<Finding> checkAtStartup(Configuration configuration) {
        return of(configuration, Path.of(""), PassphrasePrompt::ask);
    }

    static List<Finding> of(Configuration configuration, Path directory, Passphrases passphrases) {
        TlsFileChecks checks = new TlsFileChecks(configuration);
        return Stream.concat(
                        checks.uses.stream().flatMap(use -> checks.check(use, directory, passphrases).stream()),
                        ProxyFileChecks.of(configuration, directory, passphrases))
                .distinct()
                .toList();
    }

    /** The files that top-level keys name. */
    static List<CertificateFile> filesOfKeys(Configuration configuration) {
        return new TlsFileChecks(configuration)
                .uses.stream()
                        .flatMap(use -> configuration.optionalText(use.certificates()).stream()
                                .map(file -> new CertificateFile(
                                        Path.of(file),
                                        use.privateKey()
                                                .flatMap(configuration::optionalText)
                                                .map(Path::of))))
                        .toList();
    }

    private void addListenerFiles() {
        if (config.get(HttpSecurityKeys.USE_SSL)
                && config.get(ProcessKeys.LISTEN_SOCKET).isEmpty()) {
            addCertificateAndKey(Severity.ERROR, HttpSecurityKeys.SSL_CERT_FILE, HttpSecurityKeys.SSL_PRIVATE_KEY_FILE);
            addCas(Severity.ERROR, HttpSecurityKeys.SSL_CA_FILE);
        }
        if (config.get(RaftKeys.RAFT_ENABLED) && config.get(RaftKeys.RAFT_TLS_ENABLED)) {
            addCertificateAndKey(
                    Severity.ERROR,
                    keyOrFallback(RaftKeys.RAFT_TLS_CERT_FILE, HttpSecurityKeys.SSL_CERT_FILE),
                    keyOrFallback(RaftKeys.RAFT_TLS_PRIVATE_KEY_FILE, HttpSecurityKeys.SSL_PRIVATE_KEY_FILE));
            addCas(Severity.ERROR, keyOrFallback(RaftKeys.RAFT_TLS_CA_FILE, HttpSecurityKeys.SSL_CA_FILE));
        }
    }

    private void addClientFiles() {
        Severity mysqlSeverity = config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS)
                        || config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MIXED_TLS)
                ? Severity.ERROR
                : Severity.WARNING;
        addCertificateAndKey(
                mysqlSeverity,
                TopologyKeys.MYSQL_TOPOLOGY_SSL_CERT_FILE,
                TopologyKeys.MYSQL_TOPOLOGY_SSL_PRIVATE_KEY_FILE);
        if (!config.get(TopologyKeys.MYSQL_TOPOLOGY_SSL_SKIP_VERIFY)) {
            addCas(mysqlSeverity, TopologyKeys.MYSQL_TOPOLOGY_SSL_CA_FILE);
        }
        if (config.get(BackendKeys.BACKEND_DB).equals("mysql")) {
            addCertificateAndKey(
                    Severity.ERROR,
                    BackendKeys.MYSQL_ORCHESTRATOR_SSL_CERT_FILE,
                    BackendKeys.MYSQL_ORCHESTRATOR_SSL_PRIVATE_KEY_FILE);
            if (!config.get(BackendKeys.MYSQL_ORCHESTRATOR_SSL_SKIP_VERIFY)) {
                addCas(Severity.ERROR, BackendKeys.MYSQL_ORCHESTRATOR_SSL_CA_FILE);
            }
        }
        if (!config.get(PublishingKeys.CONSUL_ADDRESS).isEmpty() && !config.get(PublishingKeys.CONSUL_SKIP_VERIFY)) {
            addCas(Severity.ERROR, PublishingKeys.CONSUL_CA_FILE);
        }
        if (!config.get(OidcKeys.ISSUER).isEmpty()) {
            addCas(Severity.ERROR, OidcKeys.CA_FILE);
        }
        if (!config.get(PublishingKeys.ETCD_ADDRESS).isEmpty()) {
            addCertificateAndKey(
                    Severity.ERROR,
                    PublishingKeys.ETCD_CERT_FILE,
                    keyOrFallback(PublishingKeys.ETCD_KEY_FILE, PublishingKeys.ETCD_CERT_FILE));
            addCas(Severity.ERROR, PublishingKeys.ETCD_CA_FILE);
        }
    }

    /** A method reference to {@code Pem} would load Bouncy Castle at every start, even without a file to check. */
    private static void readCertificates(Path file) {
        Pem.certificates(file);
    }

    private Key<String> keyOrFallback(Key<String> key, Key<String> fallback) {
        return config.get(key).isEmpty() ? fallback : key;
    }

    private void addCertificateAndKey(Severity severity, Key<String> certificate, Key<String> privateKey) {
        uses.add(new Use(severity, certificate, Optional.of(privateKey)));
    }

    private void addCas(Severity severity, Key<String> caFile) {
        uses.add(new Use(severity, caFile, Optional.empty()));
    }

    private Optional<Finding> check(Use use, Path directory, Passphrases passphrases) {
        return config.optionalText(use.certificates())
                .flatMap(file -> checkFile(use, use.certificates(), directory, TlsFileChecks::readCertificates)
                        .or(() -> use.privateKey()
                                .flatMap(key -> checkFile(
                                        use,
                                        key,
                                        directory,
                                        keyFile -> TlsContexts.keyManager(
                                                directory.resolve(file), keyFile, passphrases)))));
    }

    private Optional<Finding> checkFile(Use use, Key<String> key, Path directory, Consumer<Path> reader) {
        try {
            config.optionalText(key).map(directory::resolve).ifPresent(reader);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(new Finding(
                    e instanceof Pem.PassphraseNeeded ? Severity.WARNING : use.severity(),
                    config.location(key),
                    Optional.of(key.name()),
                    key + ": " + e.getMessage()));
        }
    }
}
