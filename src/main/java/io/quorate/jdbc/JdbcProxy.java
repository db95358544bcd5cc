package io.quorate.jdbc;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Implements a JDBC interface by method name, which also covers the methods that later versions of JDBC add. */
abstract class JdbcProxy implements InvocationHandler {

    /** Looking up the proxy class would be the driver's largest cost in a short query. */
    private static final Map<Class<?>, Constructor<?>> CONSTRUCTORS = new ConcurrentHashMap<>();

    final <T> T as(Class<T> type) {
        try {
            Constructor<?> constructor = CONSTRUCTORS.get(type);
            if (constructor != null) {
                return type.cast(constructor.newInstance(this));
            }
            Object proxy = Proxy.newProxyInstance(JdbcProxy.class.getClassLoader(), new Class<?>[] {type}, this);
            constructor = proxy.getClass().getConstructor(InvocationHandler.class);
            if (constructor.trySetAccessible()) {
                CONSTRUCTORS.put(type, constructor);
            }
            return type.cast(proxy);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether the wrapped driver would have raised the error on a working link too. */
    static boolean isUsageError(SQLException error, Link link) throws SQLException {
        return !String.valueOf(error.getSQLState()).startsWith("08")
                && !link.connection().isClosed();
    }

    abstract @Nullable Object handle(Object self, Invocation call) throws SQLException;

    @Override
    public final @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
            throws SQLException {
        Invocation call = new Invocation(method, arguments);
        return switch (call.name()) {
            case "equals" -> call.isFirst(self);
            case "hashCode" -> System.identityHashCode(self);
            case "toString" -> toString();
            case "unwrap" -> call.first(Class.class).isInstance(self) ? self : handle(self, call);
            case "isWrapperFor" -> call.first(Class.class).isInstance(self) || Boolean.TRUE.equals(handle(self, call));
            default -> handle(self, call);
        };
    }
}
