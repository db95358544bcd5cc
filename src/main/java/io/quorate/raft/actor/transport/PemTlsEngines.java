package io.quorate.raft.actor.transport;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import com.typesafe.config.Config;
import io.quorate.tls.PassphrasePrompt;
import io.quorate.tls.Pem;
import io.quorate.tls.TlsContexts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Provides mutual TLS 1.3 for connections between nodes. Both sides present a certificate from the same CA, and the
 * server's certificate must match the host name that the client used. When a PEM file changes, new connections use its
 * new content. Instantiated by Akka.
 */
public final class PemTlsEngines implements SSLEngineProvider {

    private static final String[] PROTOCOLS = {"TLSv1.3"};

    /** A TLS context with the modification times of its files. */
    private record LoadedContext(SSLContext context, X509Certificate ownCertificate, List<FileTime> modifiedTimes) {}

    private final Path certificate;
    private final Path privateKey;
    private final Path caCertificates;
    private final TlsFailureLog failureLog = new TlsFailureLog();

    /** Guarded by this. */
    private Optional<LoadedContext> loadedContext = Optional.empty();

    /** Called by Akka. */
    public PemTlsEngines(ActorSystem system) {
        this(system.settings().config().getConfig("quorate.raft-tls"));
    }

    PemTlsEngines(Config tlsConfig) {
        certificate = Path.of(tlsConfig.getString("certificate"));
        privateKey = Path.of(tlsConfig.getString("private-key"));
        caCertificates = Path.of(tlsConfig.getString("authority"));
        // Report unusable files at startup instead of at the first connection.
        SSLContext unused = context();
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

    private synchronized SSLContext context() {
        List<FileTime> modifiedTimes =
                List.of(modifiedTime(certificate), modifiedTime(privateKey), modifiedTime(caCertificates));
        if (loadedContext.isEmpty() || !loadedContext.get().modifiedTimes().equals(modifiedTimes)) {
            loadedContext = Optional.of(load(modifiedTimes));
        }
        X509Certificate ownCertificate = loadedContext.get().ownCertificate();
        DiagnosticTrustManager.validityProblem(ownCertificate)
                .ifPresent(problem -> failureLog.logInvalidOwnCertificate(ownCertificate, certificate + " " + problem));
        return loadedContext.get().context();
    }

    private static FileTime modifiedTime(Path file) {
        try {
            return Files.getLastModifiedTime(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + " for TLS between nodes: " + e.getMessage(), e);
        }
    }

    private LoadedContext load(List<FileTime> modifiedTimes) {
        try {
            SSLContext context = TlsContexts.of(
                    Optional.of(TlsContexts.keyManager(certificate, privateKey, PassphrasePrompt::cachedPassphrase)),
                    new DiagnosticTrustManager(
                            TlsContexts.trustManager(Optional.of(caCertificates), /* skipVerify= */ false)));
            return new LoadedContext(context, Pem.certificates(certificate).get(0), modifiedTimes);
        } catch (IllegalArgumentException e) {
            // A renewal replaces the files one at a time, so they may not match for a moment.
            LoadedContext previousContext = loadedContext.orElseThrow(() -> e);
            LoggerFactory.getLogger(PemTlsEngines.class)
                    .warn("Raft keeps its previous certificate: {}", e.getMessage());
            return previousContext;
        }
    }
}
