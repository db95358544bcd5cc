package io.quorate.jdbc;

import java.io.IOException;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.stream.Collectors;

/** Opens links with the application's own driver. */
final class VendorConnector implements Link.Connector {

    private static final String CONNECT_TIMEOUT_MILLIS = "5000";

    /** Servers track the time zone by default, and MariaDB Connector/J relies on the variables that it has added. */
    private static final String TRACK_VARIABLES = SessionValues.TRACKED.stream()
            .filter(name -> !name.equals("@@time_zone"))
            .map(name -> "," + name.substring(2))
            .collect(Collectors.joining(
                    "",
                    "SET session_track_system_variables = CONCAT(@@session.session_track_system_variables, '",
                    "')"));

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
        if (!url.isMariaDb() && !url.setsVendorProperty("trackSessionState")) {
            properties.setProperty("trackSessionState", "true");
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
            return VendorConnector.class.getClassLoader().equals(loader);
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }

    @Override
    public Connection connect(Link link) throws SQLException {
        link.onAbort(link.sockets::close);
        Connection connection;
        try (var _ = link.sockets.adoptOnThisThread()) {
            connection = driver.connect(url.vendorUrl(link.server), (Properties) properties.clone());
        }
        if (link.sockets.isEmpty()) {
            link.onAbort(() -> abortInBackground(connection));
        }
        link.status = ServerStatus.of(connection, url.isMariaDb());
        link.isMariaDbServer =
                connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
        trackVariables(connection);
        if (hasOwnSocketTimeout) {
            connection.setNetworkTimeout(Runnable::run, 0);
        }
        return connection;
    }

    private static void trackVariables(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(TRACK_VARIABLES);
        } catch (SQLException e) {
            // An old server has no session tracking.
            if (connection.isClosed()) {
                throw new SQLException(e.getMessage(), e.getSQLState(), new IOException(e));
            }
        }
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
