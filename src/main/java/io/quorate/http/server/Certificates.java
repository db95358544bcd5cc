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

    private record Loaded(SSLContext context, List<FileTime> modifiedTimes) {}

    private final HttpsSettings files;

    /** Guarded by this. */
    private Loaded loaded;

    /** @throws IllegalArgumentException if the files cannot be used */
    private Certificates(HttpsSettings files) {
        this.files = files;

        try {
            this.loaded = load(PassphrasePrompt::ask);
        } catch (IOException e) {
            throw new IllegalArgumentException("HTTPS: " + Failures.messageOf(e), e);
        }
    }

    public static Certificates of(HttpsSettings files) {
        return new Certificates(files);
    }

    /** Creates the engine for one incoming connection. */
    public SSLEngine serverEngine() {
        SSLEngine engine = context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setWantClientAuth(files.units().isPresent());
        return engine;
    }

    public synchronized SSLContext context() {
        try {
            if (!loaded.modifiedTimes().equals(modifiedTimes())) {
                loaded = load(PassphrasePrompt::entered);
                LOG.info("HTTPS: reloaded the certificates [file={}]", files.certificate());
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("Certificate reload failed; HTTPS keeps the previous certificates: {}", Failures.messageOf(e));
        }
        return loaded.context();
    }

    private List<FileTime> modifiedTimes() throws IOException {
        List<FileTime> modifiedTimes = new ArrayList<>();
        for (Path file : List.of(files.certificate(), files.privateKey())) {
            modifiedTimes.add(Files.getLastModifiedTime(file));
        }
        if (files.caFile().isPresent()) {
            modifiedTimes.add(Files.getLastModifiedTime(files.caFile().get()));
        }
        return modifiedTimes;
    }

    private Loaded load(Passphrases passphrases) throws IOException {
        List<FileTime> modifiedTimes = modifiedTimes();
        KeyManager keyManager = TlsContexts.identity(files.certificate(), files.privateKey(), passphrases);
        return new Loaded(
                TlsContexts.of(Optional.of(keyManager), TlsContexts.trust(files.caFile(), false)), modifiedTimes);
    }

    /**
     * The context for requests to other nodes. It trusts the configured CAs and, with mutual TLS, presents this node's
     * certificate.
     *
     * @throws IllegalArgumentException if the files cannot be used
     */
    public static SSLContext forOtherNodes(HttpsSettings files) {
        return TlsContexts.of(
                files.units()
                        .map(units ->
                                TlsContexts.identity(files.certificate(), files.privateKey(), PassphrasePrompt::ask)),
                TlsContexts.trust(files.caFile(), files.skipsVerification()));
    }
}
