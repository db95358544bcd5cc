package io.quorate.raft.actor.transport;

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

/** Trusts whom the JDK trusts, and says of a certificate that it does not accept whose it is. */
final class NamingTrust extends X509ExtendedTrustManager {

    /** A certificate that was not accepted. */
    static final class NotTrusted extends CertificateException {

        private static final long serialVersionUID = 1L;

        private final String sentence;

        NotTrusted(X509Certificate certificate, CertificateException cause) {
            super(cause.getMessage(), cause);
            this.sentence = "its certificate (" + names(certificate) + ", issued by "
                    + certificate.getIssuerX500Principal() + ") "
                    + invalid(certificate)
                            .orElseGet(() -> isOfAnother(cause)
                                    ? "is not signed by a CA that this node trusts"
                                    : "is not accepted: " + cause.getMessage());
        }

        private static boolean isOfAnother(CertificateException cause) {
            return String.valueOf(cause.getMessage()).contains("path building failed");
        }

        String sentence() {
            return sentence;
        }
    }

    private final X509ExtendedTrustManager jdk;

    NamingTrust(X509ExtendedTrustManager jdk) {
        this.jdk = jdk;
    }

    /** Why the certificate is not valid now; empty when it is. */
    static Optional<String> invalid(X509Certificate certificate) {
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

    private static String names(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().toString();
        try {
            Collection<List<?>> others = certificate.getSubjectAlternativeNames();
            return others == null
                    ? subject
                    : others.stream()
                            .map(name -> String.valueOf(name.get(1)))
                            .collect(Collectors.joining(", ", subject + " for ", ""));
        } catch (CertificateParsingException e) {
            return subject;
        }
    }

    /** None, so that whoever has a certificate of another authority shows it, and can be named. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        try {
            jdk.checkClientTrusted(chain, kind, engine);
        } catch (CertificateException e) {
            throw new NotTrusted(chain[0], e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        jdk.checkClientTrusted(chain, kind, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        jdk.checkClientTrusted(chain, kind);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        jdk.checkServerTrusted(chain, kind, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        jdk.checkServerTrusted(chain, kind, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        jdk.checkServerTrusted(chain, kind);
    }
}
