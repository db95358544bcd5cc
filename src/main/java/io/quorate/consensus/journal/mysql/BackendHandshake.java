package io.quorate.consensus.journal.mysql;

import io.quorate.adapters.connector.SessionSetup;
import io.quorate.adapters.connector.TlsBackoff;
import io.quorate.consensus.journal.mysql.BackendAddress.Route;
import io.quorate.consensus.journal.store.StoreSettings;
import io.quorate.model.InstanceKey;
import java.io.File;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Logs in to the backend and sets up the session. Only the TCP connect has a timeout; the handshake itself has none.
 * Thread-safe.
 */
final class BackendHandshake {

    /** The backoff is keyed by server, so the single backend uses a placeholder key. */
    private static final InstanceKey BACKOFF_KEY = new InstanceKey("backend", 1);

    private final StoreSettings.Mysql settings;
    private final BackendAddress address;
    private final TlsBackoff tlsBackoff = new TlsBackoff(System::nanoTime);
    private final AtomicReference<List<Long>> tlsFileModifiedTimes = new AtomicReference<>(List.of());

    BackendHandshake(StoreSettings.Mysql settings, BackendAddress address) {
        this.settings = settings;
        this.address = address;
    }

    BackendConnection run(Route route, Properties properties) throws SQLException {
        BackendConnection newConnection = logIn(route, properties);
        Connection jdbc = newConnection.jdbc();
        boolean isReady = false;
        try {
            SessionSetup.setUpBackendConnection(jdbc, settings.lockWaitTimeout());
            Optional<ServerThread> thread = ServerThread.of(jdbc);
            address.verifyAndRemember(route, thread);
            newConnection.socket().stopFrequentKeepalives();
            jdbc.setNetworkTimeout(
                    Runnable::run, Math.toIntExact(settings.socketTimeout().toMillis()));
            isReady = true;
            return new BackendConnection(jdbc, newConnection.socket(), thread);
        } catch (IOException e) {
            throw new SQLException(e.getMessage(), "08S01", e);
        } finally {
            if (!isReady) {
                MysqlConnections.abort(jdbc);
            }
        }
    }

    private BackendConnection logIn(Route route, Properties properties) throws SQLException {
        List<Long> fileTimes = readTlsFileModifiedTimes();
        if (!fileTimes.equals(tlsFileModifiedTimes.getAndSet(fileTimes))) {
            tlsBackoff.reset();
        }
        try {
            tlsBackoff.check(BACKOFF_KEY);
            BackendConnection connection = BackendSocketFactory.connect(settings, properties, route.addresses());
            tlsBackoff.recordSuccess(BACKOFF_KEY);
            return connection;
        } catch (SSLException backoffError) {
            throw new SQLException(backoffError);
        } catch (SQLException e) {
            tlsRejection(e).ifPresent(reason -> tlsBackoff.recordFailure(BACKOFF_KEY, reason));
            throw e;
        }
    }

    private List<Long> readTlsFileModifiedTimes() {
        StoreSettings.Tls tls = settings.tls();
        return Stream.of(tls.ca(), tls.certificate(), tls.privateKey())
                .filter(name -> !name.isEmpty())
                .map(name -> new File(name).lastModified())
                .toList();
    }

    /**
     * The reason why TLS was rejected; empty for any other failure. A connection that merely broke during the handshake
     * needs no backoff and may be tried again at once.
     */
    private static Optional<String> tlsRejection(SQLException error) {
        Optional<String> reason = Optional.empty();
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof SSLException || message.startsWith("SSL Connection required")) {
                reason = reason.or(() -> Optional.of(message));
            } else if (cause instanceof IOException) {
                return Optional.empty();
            }
        }
        return reason;
    }
}
