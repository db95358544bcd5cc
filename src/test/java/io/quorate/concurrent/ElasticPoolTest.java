package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ElasticPoolTest {
    @Test
    void tasksBeyondTheLimitWaitAndAllRun() throws InterruptedException {
        ElasticPool pool = new ElasticPool(3, Thread::new);
        Semaphore gate = new Semaphore(0);
        for (int i = 0; i < 20; i++) {
            pool.execute(gate::acquireUninterruptibly);
        }
        gate.release(20);
        pool.shutdown();
        assertThat(pool.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(pool.getLargestPoolSize()).isEqualTo(3);
        assertThat(gate.availablePermits()).isZero();
    }
}
