package io.quorate.control.act.recovery.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.base.concurrent.ThreadTasks;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FailedServerPingTest {
    @Test
    void aPingDelayedByABusyExecutorDoesNotCountAsUnanswered() {
        ServerGateway respondingGateway = (ServerGateway) java.lang.reflect.Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServerGateway.class},
                (proxy, method, arguments) -> Optional.empty());
        FailedServerPing ping = new FailedServerPing(
                respondingGateway,
                new ThreadTasks(CompletableFuture.delayedExecutor(700, TimeUnit.MILLISECONDS), InstantSource.system()),
                /* wasUnreachable= */ true);

        assertThat(ping.isReachable()).isTrue();
    }
}
