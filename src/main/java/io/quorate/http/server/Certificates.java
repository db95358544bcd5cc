package io.quorate.http.server;

import io.quorate.http.Encryption;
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
 * What HTTPS needs of the files that an {@link Encryption} names. When one of them changes, new connections use what it
 * says then; a change that cannot be used is told, and the former one goes on.
 */
public final class Certificates {

    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private record Loaded(SSLContext context, List<FileTime> times) {}

    private final Encryption files;

    /** Guarded by this. */
    private Loaded loaded;

    /** @throws IllegalArgumentException with a sentence when the files cannot be used */
    private Certificates(Encryption files) {
        this.files = files;

        try {
            this.loaded = load(PassphrasePrompt::ask);
        } catch (IOException e) {
            throw new IllegalArgumentException("HTTPS: " + Failures.sentence(e), e);
        }
    }

    public static Certificates of(Encryption files) {
        return new Certificates(files);
    }

    /** For one connection of a client. */
    public SSLEngine serverEngine() {
        SSLEngine engine = context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setWantClientAuth(files.units().isPresent());
        return engine;
    }

    public synchronized SSLContext context() {
        try {
            if (!loaded.times().equals(times())) {
                loaded = load(PassphrasePrompt::entered);
                LOG.info("HTTPS: certificates were read again [file={}]", files.certificate());
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("Certificate reload failed; HTTPS keeps the previous certificates: {}", Failures.sentence(e));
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

    private Loaded load(Passphrases passphrases) throws IOException {
        List<FileTime> times = times();
        KeyManager own = TlsContexts.identity(files.certificate(), files.privateKey(), passphrases);
        return new Loaded(TlsContexts.of(Optional.of(own), TlsContexts.trust(files.authorities(), false)), times);
    }

    /**
     * For requests to other nodes: trusts the configured authorities, and shows our own certificate where clients are
     * asked for one.
     *
     * @throws IllegalArgumentException with a sentence when the files cannot be used
     */
    public static SSLContext forOtherNodes(Encryption files) {
        return TlsContexts.of(
                files.units()
                        .map(units ->
                                TlsContexts.identity(files.certificate(), files.privateKey(), PassphrasePrompt::ask)),
                TlsContexts.trust(files.authorities(), files.skipsVerification()));
    }
}
