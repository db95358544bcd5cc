package io.quorate.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.function.IntSupplier;

/** What the server sent with its last successful answer on a connection. Reading it needs no round trip. */
record ServerStatus(IntSupplier flags, IntSupplier warningCount) {

    static final int IN_TRANSACTION = 0x1;
    static final int AUTOCOMMIT = 0x2;
    static final int NO_BACKSLASH_ESCAPES = 0x200;
    static final int SESSION_STATE_CHANGED = 0x4000;

    /** In place of flags that the wrapped driver does not show. No bit of the protocol is set. */
    static final int UNKNOWN = 0x10000;

    static final ServerStatus HIDDEN = new ServerStatus(() -> UNKNOWN, () -> 0);

    /** Calls the wrapped drivers' public methods by name, because the drivers are optional and their versions vary. */
    static ServerStatus of(Connection connection, boolean isMariaDb) {
        try {
            if (isMariaDb) {
                Object context = call(connection, "getContext");
                // A module exports the interface, but not its implementation.
                Class<?> type = connection.getClass().getMethod("getContext").getReturnType();
                return new ServerStatus(getter(context, type, "getServerStatus"), getter(context, type, "getWarning"));
            }
            Object session = call(connection, "getSession");
            Object server = call(session, "getServerSession");
            Object protocol = call(session, "getProtocol");
            return new ServerStatus(
                    getter(server, server.getClass(), "getStatusFlags"),
                    getter(protocol, protocol.getClass(), "getWarningCount"));
        } catch (ReflectiveOperationException e) {
            return HIDDEN;
        }
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        return target.getClass().getMethod(name).invoke(target);
    }

    private static IntSupplier getter(Object target, Class<?> type, String name) throws ReflectiveOperationException {
        Method method = type.getMethod(name);
        if (!(method.invoke(target) instanceof Integer)) {
            throw new NoSuchMethodException(name);
        }
        var _ = method.trySetAccessible();
        return () -> {
            try {
                return (Integer) method.invoke(target);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        };
    }
}
