package io.quorate.http.server;

import io.quorate.http.HttpsSettings;
import io.quorate.service.Failures;
import io.quorate.tls.PassphrasePrompt;
import io.quorate.tls.Passphrases;
import io.quorate.tls.TlsContexts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the files that {@link HttpsSettings} names. When a file changes, new connections use the new certificates. If
 * the new files are unusable, a warning is logged and the previous certificates stay in use.
 */
public final class Certificates {

    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private record LoadedContext(SSLContext context, List<FileTime> modifiedTimes) {}

    private final HttpsSettings settings;

    /** Guarded by this. */
    private LoadedContext loadedContext;

    /** @throws IllegalArgumentException if the files cannot be used */
    private Certificates(HttpsSettings settings) {
        this.settings = settings;

        try {
            this.loadedContext = load(PassphrasePrompt::ask);
        } catch (IOException e) {
            throw new IllegalArgumentException("HTTPS: " + Failures.messageOf(e), e);
        }
    }

    public static Certificates of(HttpsSettings settings) {
        return new Certificates(settings);
    }

    /** Creates the engine for one incoming connection. */
    public SSLEngine serverEngine() {
        SSLEngine engine = context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setWantClientAuth(settings.organizationalUnits().isPresent());
        return engine;
    }

    public synchronized SSLContext context() {
        try {
            if (!loadedContext.modifiedTimes().equals(modifiedTimes())) {
                loadedContext = load(PassphrasePrompt::cachedPassphrase);
                LOG.info("HTTPS: reloaded the certificates [file={}]", settings.certificate());
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("Certificate reload failed; HTTPS keeps the previous certificates: {}", Failures.messageOf(e));
        }
        return loadedContext.context();
    }

    private List<FileTime> modifiedTimes() throws IOException {
        List<FileTime> modifiedTimes = new ArrayList<>();
        for (Path file : List.of(settings.certificate(), settings.privateKey())) {
            modifiedTimes.add(Files.getLastModifiedTime(file));
        }
        if (settings.caFile().isPresent()) {
            modifiedTimes.add(Files.getLastModifiedTime(settings.caFile().get()));
        }
        return modifiedTimes;
    }

    private LoadedContext load(Passphrases passphrases) throws IOException {
        List<FileTime> modifiedTimes = modifiedTimes();
        KeyManager keyManager = TlsContexts.keyManager(settings.certificate(), settings.privateKey(), passphrases);
        return new LoadedContext(
                TlsContexts.of(
                        Optional.of(keyManager), TlsContexts.trustManager(settings.caFile(), /* skipVerify= */ false)),
                modifiedTimes);
    }

    /**
     * The context for requests to other nodes. It trusts the configured CAs and, with mutual TLS, presents this node's
     * certificate.
     *
     * @throws IllegalArgumentException if the files cannot be used
     */
    public static SSLContext clientContext(HttpsSettings settings) {
        return TlsContexts.of(
                settings.organizationalUnits()
                        .map(units -> TlsContexts.keyManager(
                                settings.certificate(), settings.privateKey(), PassphrasePrompt::ask)),
                TlsContexts.trustManager(settings.caFile(), settings.skipsVerification()));
    }
}
