package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.base.tls.TlsContexts;
import java.io.IOException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS context built from the configured PEM files. The files are read at the first encrypted connection, and again
 * when they change.
 */
public final class TlsContext {

    private final MySqlSettings.Tls settings;
    private SocketTransport.@Nullable Trust cachedTrust;

    public TlsContext(MySqlSettings.Tls settings) {
        this.settings = settings;
    }

    /** @throws IOException if a file cannot be used; the message names it */
    synchronized SocketTransport.Trust trust() throws IOException {
        if (cachedTrust == null) {
            try {
                SSLContext context = TlsContexts.reloading(
                        settings.certificate(), settings.privateKey(), settings.ca(), !settings.verifies());
                cachedTrust = new SocketTransport.Trust(context, settings.verifies());
            } catch (IllegalArgumentException e) {
                throw new IOException("Cannot load the MySQLTopologySSL files: " + e.getMessage(), e);
            }
        }
        return cachedTrust;
    }
}
