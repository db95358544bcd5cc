package io.quorate.jdbc;

/**
 * Recognizes HikariCP's own calls. By default it announces no request boundaries, and does not validate a busy
 * connection, so nothing else tells one borrower from the next.
 */
final class PoolCalls {

    /** Leaves room for other wrappers between the pool and this driver. */
    private static final int MAX_FRAMES = 30;

    private PoolCalls() {}

    static boolean isReturningConnection() {
        return isCalledBy("com.zaxxer.hikari.pool.ProxyConnection", "close");
    }

    /** Whether the pool runs its {@code connectionInitSql}, on which every borrower may rely. */
    static boolean isSettingUpConnection() {
        return isCalledBy("com.zaxxer.hikari.pool.PoolBase", "setupConnection");
    }

    private static boolean isCalledBy(String type, String method) {
        return StackWalker.getInstance()
                .walk(frames -> frames.limit(MAX_FRAMES)
                        .anyMatch(frame -> frame.getClassName().equals(type)
                                && frame.getMethodName().equals(method)));
    }
}
