package io.quorate.http.server;

import io.quorate.http.Encryption;
import io.quorate.service.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What HTTPS needs of the files that an {@link Encryption} names. When one of them changes, new connections use what it
 * says then; a change that cannot be used is told, and the former one goes on.
 */
public final class Certificates {

    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private record Loaded(SSLContext context, List<FileTime> times) {}

    private final Encryption files;
    private final Function<String, Optional<char[]>> passPhrase;

    /** Guarded by this. */
    private Loaded loaded;

    /** Guarded by this; so that a renewed key under the same pass phrase needs nobody at the terminal. */
    private Optional<char[]> known = Optional.empty();

    /** @throws IllegalArgumentException with a sentence when the files cannot be used */
    public Certificates(Encryption files, Function<String, Optional<char[]>> passPhrase) {
        this.files = files;
        this.passPhrase = passPhrase;
        try {
            this.loaded = load();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException("HTTPS: " + Failures.sentence(e), e);
        }
    }

    static Certificates of(Encryption files) {
        return new Certificates(files, PemKey::fromTerminal);
    }

    /** For one connection of a client. */
    public SSLEngine serverEngine() {
        SSLEngine engine = context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setWantClientAuth(files.units().isPresent());
        return engine;
    }

    private synchronized SSLContext context() {
        try {
            if (!loaded.times().equals(times())) {
                loaded = load();
                LOG.info("HTTPS: certificates were read again [file={}]", files.certificate());
            }
        } catch (IOException | GeneralSecurityException e) {
            LOG.warn("HTTPS goes on with the former certificates: {}", Failures.sentence(e));
        }
        return loaded.context();
    }

    private List<FileTime> times() throws IOException {
        List<FileTime> times = new ArrayList<>();
        for (Path file : List.of(files.certificate(), files.privateKey())) {
            times.add(Files.getLastModifiedTime(file));
        }
        if (files.authorities().isPresent()) {
            times.add(Files.getLastModifiedTime(files.authorities().get()));
        }
        return times;
    }

    private Loaded load() throws IOException, GeneralSecurityException {
        List<FileTime> times = times();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own(), trusted(files.authorities()), null);
        return new Loaded(context, times);
    }

    private KeyManager[] own() throws IOException, GeneralSecurityException {
        PrivateKey key = PemKey.read(files.privateKey(), this::ask);
        KeyStore own = empty();
        own.setKeyEntry("own", key, new char[0], all(files.certificate()).toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(own, new char[0]);
        return keys.getKeyManagers();
    }

    private Optional<char[]> ask(String question) {
        if (known.isEmpty()) {
            known = passPhrase.apply(question);
        }
        return known.map(char[]::clone);
    }

    /**
     * For requests to other nodes: trusts the configured authorities, and shows our own certificate where clients are
     * asked for one.
     *
     * @throws IllegalArgumentException with a sentence when the files cannot be used
     */
    public static SSLContext forOtherNodes(Encryption files) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            KeyManager @Nullable [] own = files.units().isPresent() ? of(files).own() : null;
            context.init(
                    own,
                    files.skipsVerification() ? new TrustManager[] {new TrustsAnybody()} : trusted(files.authorities()),
                    null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException("HTTPS: " + Failures.sentence(e), e);
        }
    }

    private static TrustManager[] trusted(Optional<Path> authorities) throws IOException, GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        if (authorities.isEmpty()) {
            trust.init((@Nullable KeyStore) null);
            return trust.getTrustManagers();
        }
        KeyStore store = empty();
        int number = 0;
        for (Certificate one : all(authorities.get())) {
            store.setCertificateEntry("authority-" + number++, one);
        }
        trust.init(store);
        return trust.getTrustManagers();
    }

    private static KeyStore empty() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static Collection<? extends Certificate> all(Path file) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            Collection<? extends Certificate> found =
                    CertificateFactory.getInstance("X.509").generateCertificates(in);
            if (found.isEmpty()) {
                throw new CertificateException(file + " holds no certificate");
            }
            return found;
        }
    }

    /** {@code SSLSkipVerify}: the operator said so. */
    private static final class TrustsAnybody implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
