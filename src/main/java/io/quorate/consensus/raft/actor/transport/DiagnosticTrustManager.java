package io.quorate.consensus.raft.actor.transport;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Delegates to the JDK's trust manager, and adds the subject and issuer to the error when it rejects a client
 * certificate.
 */
final class DiagnosticTrustManager extends X509ExtendedTrustManager {

    static final class UntrustedCertificateException extends CertificateException {

        private static final long serialVersionUID = 1L;

        private final String description;

        UntrustedCertificateException(X509Certificate certificate, CertificateException cause) {
            super(cause.getMessage(), cause);
            this.description = "the peer's certificate (" + subjectNames(certificate) + ", issued by "
                    + certificate.getIssuerX500Principal() + ") "
                    + validityProblem(certificate)
                            .orElseGet(() -> isUnknownIssuer(cause)
                                    ? "is not signed by a CA that this node trusts"
                                    : "is not accepted: " + cause.getMessage());
        }

        private static boolean isUnknownIssuer(CertificateException cause) {
            return String.valueOf(cause.getMessage()).contains("path building failed");
        }

        String description() {
            return description;
        }
    }

    private final X509ExtendedTrustManager delegate;

    DiagnosticTrustManager(X509ExtendedTrustManager delegate) {
        this.delegate = delegate;
    }

    /** Why the certificate is not valid now; empty when it is. */
    static Optional<String> validityProblem(X509Certificate certificate) {
        try {
            certificate.checkValidity();
            return Optional.empty();
        } catch (CertificateExpiredException e) {
            return Optional.of("expired at " + certificate.getNotAfter().toInstant());
        } catch (CertificateNotYetValidException e) {
            return Optional.of(
                    "is not valid before " + certificate.getNotBefore().toInstant());
        }
    }

    private static String subjectNames(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().toString();
        try {
            Collection<List<?>> alternativeNames = certificate.getSubjectAlternativeNames();
            return alternativeNames == null
                    ? subject
                    : alternativeNames.stream()
                            .map(name -> String.valueOf(name.get(1)))
                            .collect(Collectors.joining(", ", subject + " for ", ""));
        } catch (CertificateParsingException e) {
            return subject;
        }
    }

    /**
     * Lists no issuers, so that a client with a certificate from another CA still presents it and the error can
     * identify the client.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            delegate.checkClientTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            throw new UntrustedCertificateException(chain[0], e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        delegate.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        delegate.checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        delegate.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate.checkServerTrusted(chain, authType);
    }
}
