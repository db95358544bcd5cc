package io.quorate.consensus.journal.mysql;

import com.mysql.cj.MysqlConnection;
import com.mysql.cj.jdbc.interceptors.ConnectionLifecycleInterceptor;
import com.mysql.cj.log.Log;
import java.sql.Savepoint;
import java.util.Properties;

/** Tells a {@link BackendSocket} that its connection is being closed normally. The driver instantiates it by class name. */
public final class LogoutListener implements ConnectionLifecycleInterceptor {

    private Runnable onClose = () -> {};

    @Override
    public ConnectionLifecycleInterceptor init(MysqlConnection connection, Properties properties, Log log) {
        onClose = () -> BackendSocketFactory.socketsOf(connection).forEach(BackendSocket::markLoggedOut);
        return this;
    }

    @Override
    public void close() {
        onClose.run();
    }

    @Override
    public void destroy() {}

    @Override
    public boolean commit() {
        return true;
    }

    @Override
    public boolean rollback() {
        return true;
    }

    @Override
    public boolean rollback(Savepoint savepoint) {
        return true;
    }

    @Override
    public boolean setAutoCommit(boolean isOn) {
        return true;
    }

    @Override
    public boolean setDatabase(String database) {
        return true;
    }

    @Override
    public boolean transactionBegun() {
        return true;
    }

    @Override
    public boolean transactionCompleted() {
        return true;
    }
}
