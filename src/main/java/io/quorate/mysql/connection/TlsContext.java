package io.quorate.mysql.connection;

import io.quorate.mysql.Settings;
import io.quorate.tls.PassphrasePrompt;
import io.quorate.tls.TlsContexts;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Whom to trust and who we are, from the PEM files of the settings. Read at the first encrypted connection and kept;
 * keys never leave memory.
 */
public final class TlsContext {

    private final Settings.Tls settings;
    private SocketTransport.@Nullable Trust made;

    public TlsContext(Settings.Tls settings) {
        this.settings = settings;
    }

    /** @throws IOException if a file cannot be used; the message names it */
    synchronized SocketTransport.Trust trust() throws IOException {
        if (made == null) {
            try {
                Optional<KeyManager> own = settings.certificate()
                        .flatMap(certificate -> settings.privateKey()
                                .map(key -> TlsContexts.identity(certificate, key, PassphrasePrompt::entered)));
                SSLContext context = TlsContexts.of(own, TlsContexts.trust(settings.ca(), settings.skipVerify()));
                made = new SocketTransport.Trust(context, !settings.skipVerify());
            } catch (IllegalArgumentException e) {
                throw new IOException("MySQLTopologySSL files: " + e.getMessage(), e);
            }
        }
        return made;
    }
}
