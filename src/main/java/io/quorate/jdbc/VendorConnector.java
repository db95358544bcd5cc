package io.quorate.jdbc;

import java.io.IOException;
import java.net.Socket;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Opens links with the application's own driver. That driver gets its socket from here, because closing the socket is
 * the only abort that never blocks: MariaDB's {@code abort} first connects to the server, which may hang.
 */
final class VendorConnector implements Link.Connector {

    private static final String CONNECT_TIMEOUT_MILLIS = "5000";

    /** The link that this thread is opening, until it has a socket. */
    private static final ThreadLocal<@Nullable Opening> OPENING = new ThreadLocal<>();

    private static final class Opening {
        final Link link;
        boolean hasSocket;

        Opening(Link link) {
            this.link = link;
        }
    }

    private final DriverUrl url;
    private final Driver driver;
    private final Properties properties;
    private final boolean hasOwnSocketTimeout;

    VendorConnector(DriverUrl url) throws SQLException {
        this.url = url;
        this.driver = url.isMariaDb()
                ? load("org.mariadb.jdbc.Driver", "org.mariadb.jdbc:mariadb-java-client")
                : load("com.mysql.cj.jdbc.Driver", "com.mysql:mysql-connector-j");
        this.properties = url.vendorProperties();
        String factory = "io.quorate.jdbc." + (url.isMariaDb() ? "MariaDbSocketFactory" : "MysqlSocketFactory");
        if (!url.setsVendorProperty("socketFactory")
                && !url.setsVendorProperty("socksProxyHost")
                && isUsableByDriver(factory)) {
            properties.setProperty("socketFactory", factory);
        }
        if (!url.setsVendorProperty("connectTimeout")) {
            properties.setProperty("connectTimeout", CONNECT_TIMEOUT_MILLIS);
        }
        // Connector/J's connectTimeout does not cover the handshake.
        hasOwnSocketTimeout = !url.isMariaDb() && !url.setsVendorProperty("socketTimeout");
        if (hasOwnSocketTimeout) {
            properties.setProperty("socketTimeout", CONNECT_TIMEOUT_MILLIS);
        }
    }

    private static Driver load(String className, String artifact) throws SQLException {
        for (ClassLoader loader : new ClassLoader[] {
            VendorConnector.class.getClassLoader(), Thread.currentThread().getContextClassLoader()
        }) {
            try {
                return Class.forName(className, true, loader)
                        .asSubclass(Driver.class)
                        .getConstructor()
                        .newInstance();
            } catch (ReflectiveOperationException e) {
                // The next loader may have it.
            }
        }
        throw SqlErrors.badSetting(className + " is not on the class path; add " + artifact);
    }

    /** An application server may load the two drivers with different class loaders. */
    private boolean isUsableByDriver(String className) {
        try {
            ClassLoader loader = Class.forName(
                            className, false, driver.getClass().getClassLoader())
                    .getClassLoader();
            return loader == VendorConnector.class.getClassLoader();
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }

    @Override
    public Connection connect(Link link) throws SQLException {
        Opening opening = new Opening(link);
        OPENING.set(opening);
        Connection connection;
        try {
            connection = driver.connect(url.vendorUrl(link.server), (Properties) properties.clone());
        } finally {
            OPENING.remove();
        }
        if (!opening.hasSocket) {
            link.onAbort(() -> abortInBackground(connection));
        }
        if (hasOwnSocketTimeout) {
            connection.setNetworkTimeout(Runnable::run, 0);
        }
        return connection;
    }

    /** The drivers also call this for connections of their own, which cancel queries. */
    static Socket newSocket() {
        Socket socket = new Socket();
        Opening opening = OPENING.get();
        if (opening != null) {
            opening.hasSocket = true;
            opening.link.onAbort(() -> {
                try {
                    socket.close();
                } catch (IOException e) {
                    // The socket is unusable in any case.
                }
            });
        }
        return socket;
    }

    private static void abortInBackground(Connection connection) {
        Thread thread = new Thread(
                () -> {
                    try {
                        connection.abort(Runnable::run);
                    } catch (SQLException e) {
                        // The link is not used again.
                    }
                },
                "quorate-jdbc abort");
        thread.setDaemon(true);
        thread.start();
    }
}
