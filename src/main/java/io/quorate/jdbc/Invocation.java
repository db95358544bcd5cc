package io.quorate.jdbc;

import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Calendar;
import java.util.Date;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A call of a JDBC method, which can be made on another object too. */
final class Invocation {

    private static final @Nullable Object[] NO_ARGUMENTS = {};

    private final Method method;
    private final @Nullable Object[] arguments;

    Invocation(Method method, @Nullable Object @Nullable [] arguments) {
        this.method = method;
        this.arguments = arguments == null ? NO_ARGUMENTS : arguments;
    }

    String name() {
        return method.getName();
    }

    Class<?> declaringType() {
        return method.getDeclaringClass();
    }

    Class<?> returnType() {
        return method.getReturnType();
    }

    int argumentCount() {
        return arguments.length;
    }

    /** The first argument, which must not be null. */
    <T> T first(Class<T> type) throws SQLException {
        if (arguments[0] == null) {
            throw new SQLException("Quorate: the first argument of " + name() + " is null", "HY009");
        }
        return type.cast(arguments[0]);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isFirst(Object object) {
        return arguments[0] == object;
    }

    @Nullable
    Object argument(int index) {
        return index < arguments.length ? arguments[index] : null;
    }

    boolean hasStream() {
        return arguments.length > 1 && (arguments[1] instanceof InputStream || arguments[1] instanceof Reader);
    }

    /** Copies the mutable arguments, which the application may reuse before the call is made again. */
    @SuppressWarnings("JavaUtilDate")
    Invocation keep() {
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i] instanceof byte[] bytes) {
                arguments[i] = bytes.clone();
            } else if (arguments[i] instanceof Date date) {
                arguments[i] = date.clone();
            } else if (arguments[i] instanceof Calendar calendar) {
                arguments[i] = calendar.clone();
            }
        }
        return this;
    }

    @Nullable
    Object on(Object target) throws SQLException {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof SQLException error) {
                throw error;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException error ? error : new IllegalStateException(e);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    <T> T on(Object target, Class<T> resultType) throws SQLException {
        return resultType.cast(Objects.requireNonNull(on(target)));
    }
}
