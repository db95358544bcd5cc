package io.quorate.http.server;

import io.quorate.base.tls.PassphrasePrompt;
import io.quorate.base.tls.TlsContexts;
import io.quorate.http.HttpsSettings;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Loads the files that {@link HttpsSettings} names. When a file changes, new connections use the new certificates. */
public final class Certificates {

    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final HttpsSettings settings;
    private final SSLContext context;

    private Certificates(HttpsSettings settings) {
        this.settings = settings;
        this.context = withOwnCertificate(settings, /* skipVerify= */ false);
    }

    /** @throws IllegalArgumentException if the files cannot be used */
    public static Certificates of(HttpsSettings settings) {
        return new Certificates(settings);
    }

    /** Creates the engine for one incoming connection. */
    public SSLEngine serverEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setWantClientAuth(settings.organizationalUnits().isPresent());
        return engine;
    }

    public SSLContext context() {
        return context;
    }

    /**
     * The context for requests to other nodes. It trusts the configured CAs and, with mutual TLS, presents this node's
     * certificate.
     *
     * @throws IllegalArgumentException if the files cannot be used
     */
    public static SSLContext clientContext(HttpsSettings settings) {
        return settings.organizationalUnits().isPresent()
                ? withOwnCertificate(settings, settings.skipsVerification())
                : TlsContexts.reloading(
                        Optional.empty(), Optional.empty(), settings.caFile(), settings.skipsVerification());
    }

    private static SSLContext withOwnCertificate(HttpsSettings settings, boolean skipVerify) {
        // Asks for the passphrase of an encrypted key now, because a reload never prompts.
        var _ = TlsContexts.keyManager(settings.certificate(), settings.privateKey(), PassphrasePrompt::ask);
        return TlsContexts.reloading(
                Optional.of(settings.certificate()), Optional.of(settings.privateKey()), settings.caFile(), skipVerify);
    }
}
