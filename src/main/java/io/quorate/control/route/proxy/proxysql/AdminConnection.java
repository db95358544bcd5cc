package io.quorate.control.route.proxy.proxysql;

import com.mysql.cj.NativeSession;
import com.mysql.cj.TransactionEventHandler;
import com.mysql.cj.conf.DefaultPropertySet;
import com.mysql.cj.conf.HostInfo;
import com.mysql.cj.conf.PropertyDefinitions.SslMode;
import com.mysql.cj.conf.PropertySet;
import com.mysql.cj.exceptions.CJException;
import com.mysql.cj.protocol.Resultset;
import com.mysql.cj.protocol.a.ResultsetFactory;
import com.mysql.cj.result.Row;
import io.quorate.control.route.proxy.ProxyException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A connection to ProxySQL's admin interface, opened on first use. It uses Connector/J's protocol layer directly,
 * because a JDBC connection starts with a query for {@code @@} variables, which the admin interface rejects.
 */
final class AdminConnection implements AutoCloseable {

    private static final int ACCESS_DENIED = 1045;
    private static final int LOCAL_LOGIN_ONLY = 1040;

    private static final TransactionEventHandler NO_TRANSACTIONS = new TransactionEventHandler() {
        @Override
        public void transactionBegun() {}

        @Override
        public void transactionCompleted() {}
    };

    private final AdminLogin login;
    private final int timeoutMillis;
    private @Nullable NativeSession session;

    /** @param timeout the limit for connecting and for each reply */
    AdminConnection(AdminLogin login, Duration timeout) {
        this.login = login;
        this.timeoutMillis = (int) Math.max(1, timeout.toMillis());
    }

    /** A string literal for SQLite, in which a backslash is an ordinary character. */
    static String quote(String text) throws ProxyException {
        if (text.indexOf('\0') >= 0) {
            throw new ProxyException("a host name contains a NUL character, which ProxySQL cannot store");
        }
        return "'" + text.replace("'", "''") + "'";
    }

    /** Runs a query, on a new connection if the kept one was closed. NULL is returned as an empty string. */
    List<List<String>> query(String sql) throws ProxyException {
        if (session != null) {
            try {
                return send(session, sql);
            } catch (ProxyException e) {
                if (session != null || hasCause(e, SocketTimeoutException.class)) {
                    throw e;
                }
            }
        }
        session = connect();
        return send(session, sql);
    }

    /** Runs a change on the connection of the preceding query, so that no login can delay it after a leader check. */
    void execute(String sql) throws ProxyException {
        if (session == null) {
            throw new ProxyException("the connection to the admin interface was lost");
        }
        send(session, sql);
    }

    private List<List<String>> send(NativeSession open, String sql) throws ProxyException {
        try {
            Resultset result = open.execSQL(
                    null, sql, -1, null, false, new ResultsetFactory(Resultset.Type.FORWARD_ONLY, null), null, false);
            return result.hasRows() ? rows(result) : List.of();
        } catch (CJException e) {
            if (e.getVendorCode() != 0) {
                throw new ProxyException("the admin interface refused a command: " + describe(e), e);
            }
            open.forceClose();
            session = null;
            throw new ProxyException("the admin interface does not answer: " + describe(e), e);
        }
    }

    private static List<List<String>> rows(Resultset result) {
        int columnCount = result.getColumnDefinition().getFields().length;
        List<List<String>> rows = new ArrayList<>();
        while (result.getRows().hasNext()) {
            Row row = result.getRows().next();
            List<String> values = new ArrayList<>();
            for (int i = 0; i < columnCount; i++) {
                byte[] value = row.getBytes(i);
                values.add(value == null ? "" : new String(value, StandardCharsets.UTF_8));
            }
            rows.add(values);
        }
        return rows;
    }

    private NativeSession connect() throws ProxyException {
        HostInfo host =
                new HostInfo(null, login.address().host(), login.address().port(), login.user(), "");
        NativeSession opened = new NativeSession(host, properties());
        try {
            opened.connect(host, login.user(), login.password().reveal(), "", 0, NO_TRANSACTIONS);
            opened.getProtocol().initServerSession();
            return opened;
        } catch (CJException | IOException e) {
            opened.forceClose();
            throw new ProxyException("cannot log in to the admin interface: " + describe(e) + loginRemedy(e), e);
        }
    }

    private PropertySet properties() {
        Properties properties = new Properties();
        properties.setProperty("connectTimeout", Integer.toString(timeoutMillis));
        properties.setProperty("socketTimeout", Integer.toString(timeoutMillis));
        properties.setProperty("characterEncoding", "UTF-8");
        properties.setProperty("openTelemetry", "DISABLED");
        properties.setProperty("sslMode", login.sslMode().name());
        if (login.sslMode() == SslMode.REQUIRED) {
            properties.setProperty("socketFactory", AdminSocketFactory.class.getName());
        }
        login.caFile().ifPresent(file -> properties.setProperty(AdminSocketFactory.CA_FILE, file.toString()));
        PropertySet propertySet = new DefaultPropertySet();
        propertySet.initializeProperties(properties);
        return propertySet;
    }

    private String loginRemedy(Exception error) {
        if (hasCause(error, SSLException.class)) {
            return login.caFile().isEmpty()
                    ? "; set caFile to a copy of ProxySQL's proxysql-ca.pem"
                    : "; caFile must hold the CA that signed ProxySQL's certificate. The CA that ProxySQL 2.0 and 2.1 generate"
                            + " is not marked as one, so use a copy of proxysql-cert.pem for it";
        }
        return switch (error instanceof CJException driverError ? driverError.getVendorCode() : 0) {
            case ACCESS_DENIED -> "; use an account from ProxySQL's admin-admin_credentials";
            case LOCAL_LOGIN_ONLY -> "; add an account with another name to ProxySQL's admin-admin_credentials";
            default -> "";
        };
    }

    /** Uses the root cause, because the driver's own messages are several lines of generic advice. */
    private static String describe(Exception error) {
        Throwable cause = error;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
    }

    private static boolean hasCause(Throwable error, Class<? extends Throwable> type) {
        Throwable cause = error.getCause();
        return type.isInstance(error) || (cause != null && hasCause(cause, type));
    }

    @Override
    public void close() {
        if (session != null) {
            session.quit();
            session.forceClose();
            session = null;
        }
    }
}
