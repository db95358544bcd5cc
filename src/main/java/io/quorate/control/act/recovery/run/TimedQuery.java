package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Runs a query on a recovery's open connection with a shorter time limit than the connection has. */
public final class TimedQuery {

    private TimedQuery() {}

    @FunctionalInterface
    public interface Query<T> {
        T run(ServerGateway server) throws ServerException;
    }

    /** Closes the connection after a timeout, so that later steps do not queue behind the query. */
    public static <T> T run(RecoveryContext context, InstanceKey key, Duration limit, Query<T> query)
            throws ServerException, TimeoutException {
        ServerGateway server = context.connections().to(key);
        CompletableFuture<QueryResult<T>> future = context.tasks().fork(() -> execute(server, query));
        Optional<QueryResult<T>> result = context.tasks().await(future, limit);
        if (result.isEmpty()) {
            server.close();
            throw new TimeoutException(key + " did not answer a query within " + limit.toMillis() + " ms");
        }
        return result.get().get();
    }

    /** Carries the value or the checked exception from the task to the caller. */
    private interface QueryResult<T> {
        T get() throws ServerException;
    }

    private static <T> QueryResult<T> execute(ServerGateway server, Query<T> query) {
        try {
            T value = query.run(server);
            return () -> value;
        } catch (ServerException e) {
            return () -> {
                throw e;
            };
        }
    }
}
