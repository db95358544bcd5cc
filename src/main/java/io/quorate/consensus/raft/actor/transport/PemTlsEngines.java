package io.quorate.consensus.raft.actor.transport;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import com.typesafe.config.Config;
import io.quorate.base.tls.PassphrasePrompt;
import io.quorate.base.tls.Pem;
import io.quorate.base.tls.Reloading;
import io.quorate.base.tls.TlsContexts;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import scala.Option;

/**
 * Provides mutual TLS 1.3 for connections between nodes. Both sides present a certificate from the same CA, and the
 * server's certificate must match the host name that the client used. When a PEM file changes, new connections use its
 * new content. Instantiated by Akka.
 */
public final class PemTlsEngines implements SSLEngineProvider {

    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private record LoadedContext(SSLContext context, X509Certificate ownCertificate) {}

    private final Path certificate;
    private final Path privateKey;
    private final Path caCertificates;
    private final TlsFailureLog failureLog = new TlsFailureLog();
    private final Reloading<LoadedContext> loadedContext;

    /** Called by Akka. */
    public PemTlsEngines(ActorSystem system) {
        this(system.settings().config().getConfig("quorate.raft-tls"));
    }

    PemTlsEngines(Config tlsConfig) {
        certificate = Path.of(tlsConfig.getString("certificate"));
        privateKey = Path.of(tlsConfig.getString("private-key"));
        caCertificates = Path.of(tlsConfig.getString("authority"));
        loadedContext = new Reloading<>(List.of(certificate, privateKey, caCertificates), this::load);
        // Report an invalid certificate at startup instead of at the first connection.
        var _ = context();
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        SSLEngine engine = context().createSSLEngine(hostname, port);
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setNeedClientAuth(true);
        return new FailureReportingEngine(engine, failureLog::logRefusedConnection);
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        SSLEngine engine = context().createSSLEngine(hostname, port);
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(PROTOCOLS);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return Option.empty();
    }

    private SSLContext context() {
        LoadedContext current = loadedContext.get();
        X509Certificate ownCertificate = current.ownCertificate();
        DiagnosticTrustManager.validityProblem(ownCertificate)
                .ifPresent(problem -> failureLog.logInvalidOwnCertificate(ownCertificate, certificate + " " + problem));
        return current.context();
    }

    private LoadedContext load() {
        SSLContext context = TlsContexts.of(
                Optional.of(TlsContexts.keyManager(certificate, privateKey, PassphrasePrompt::cachedPassphrase)),
                new DiagnosticTrustManager(
                        TlsContexts.trustManager(Optional.of(caCertificates), /* skipVerify= */ false)));
        return new LoadedContext(context, Pem.certificates(certificate).get(0));
    }
}
