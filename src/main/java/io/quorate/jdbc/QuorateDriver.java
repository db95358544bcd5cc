package io.quorate.jdbc;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The driver for URLs such as {@code jdbc:quorate:mysql://node1:3000,node2:3000,node3:3000/shop/orders}, where {@code
 * shop} is the cluster's alias and {@code orders} the database. {@code jdbc:quorate:mariadb:} wraps MariaDB Connector/J.
 */
public final class QuorateDriver implements Driver {

    static {
        try {
            DriverManager.registerDriver(new QuorateDriver());
        } catch (SQLException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** Creates a driver. Loading the class registers one with {@link DriverManager}. */
    public QuorateDriver() {}

    @Override
    public @Nullable Connection connect(String url, @Nullable Properties properties) throws SQLException {
        return acceptsURL(url)
                ? open(url, properties == null ? new Properties() : properties, DriverManager.getLoginTimeout())
                : null;
    }

    /** @param loginSeconds limits the whole call, unless it is 0 */
    static Connection open(String text, Properties properties, int loginSeconds) throws SQLException {
        long start = System.nanoTime();
        DriverUrl url = new DriverUrl(text, properties);
        Link.Connector connector = new VendorConnector(url);
        RouteFeed feed = RouteFeed.acquire(url.nodes());
        Router router;
        try {
            router = feed.awaitRouter(!url.seeds().isEmpty(), loginSeconds);
        } catch (SQLException e) {
            feed.release();
            throw e;
        }
        Duration limit = loginSeconds <= 0
                ? Duration.ZERO
                : Duration.ofNanos(Math.max(1, TimeUnit.SECONDS.toNanos(loginSeconds) - (System.nanoTime() - start)));
        return ConnectionProxy.of(Session.open(url, router, connector, limit, feed::release));
    }

    @Override
    public boolean acceptsURL(@Nullable String url) {
        return url != null && url.startsWith(DriverUrl.PREFIX);
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, @Nullable Properties properties) {
        return Arrays.stream(Option.values())
                .map(option -> {
                    DriverPropertyInfo info = new DriverPropertyInfo(option.key, option.defaultValue);
                    info.description = option.description;
                    return info;
                })
                .toArray(DriverPropertyInfo[]::new);
    }

    @Override
    public int getMajorVersion() {
        return versionPart(0);
    }

    @Override
    public int getMinorVersion() {
        return versionPart(1);
    }

    /** 0 outside a jar. */
    private static int versionPart(int index) {
        String version = QuorateDriver.class.getPackage().getImplementationVersion();
        String[] parts = version == null ? new String[0] : version.split("\\D+");
        return index < parts.length && !parts[index].isEmpty() ? Integer.parseInt(parts[index]) : 0;
    }

    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() {
        return Logger.getLogger("io.quorate.jdbc");
    }
}
