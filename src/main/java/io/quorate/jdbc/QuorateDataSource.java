package io.quorate.jdbc;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Opens connections as {@link QuorateDriver} does. It is a Java bean, and does not pool connections. Thread-safe. */
public final class QuorateDataSource implements DataSource {

    private final Properties properties = new Properties();
    private volatile String url = "";
    private volatile int loginSeconds;
    private volatile @Nullable PrintWriter logWriter;

    /** Creates a data source that needs {@link #setUrl}. */
    public QuorateDataSource() {}

    /** Sets the URL, with any parameters of this driver and of the one that it wraps. */
    public void setUrl(String url) {
        this.url = url;
    }

    /** Sets the database account's name. */
    public void setUser(String user) {
        setProperty("user", user);
    }

    /** Sets the database account's password. */
    public void setPassword(String password) {
        setProperty("password", password);
    }

    /** Sets the API token for the Quorate nodes. */
    public void setQuorateToken(String token) {
        setProperty(Option.TOKEN.key, token);
    }

    /** Sets a property of this driver or of the one that it wraps. */
    public void setProperty(String name, String value) {
        properties.setProperty(name, value);
    }

    @Override
    public Connection getConnection() throws SQLException {
        return getConnection(null, null);
    }

    @Override
    public Connection getConnection(@Nullable String user, @Nullable String password) throws SQLException {
        Properties all = (Properties) properties.clone();
        if (user != null) {
            all.setProperty("user", user);
            all.setProperty("password", password == null ? "" : password);
        }
        return QuorateDriver.open(url, all, loginSeconds);
    }

    @Override
    public void setLoginTimeout(int seconds) {
        loginSeconds = seconds;
    }

    @Override
    public int getLoginTimeout() {
        return loginSeconds;
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return logWriter;
    }

    @Override
    public void setLogWriter(@Nullable PrintWriter writer) {
        logWriter = writer;
    }

    @Override
    public Logger getParentLogger() {
        return Logger.getLogger("io.quorate.jdbc");
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!isWrapperFor(type)) {
            throw new SQLException("Quorate: the data source is not a " + type.getName());
        }
        return type.cast(this);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }
}
