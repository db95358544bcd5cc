package io.quorate.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ElasticPoolTest {
    @Test
    void tasksBeyondTheThreadLimitAreQueuedAndRunLater() throws InterruptedException {
        ElasticPool pool = new ElasticPool(3, Thread::new);
        Semaphore permits = new Semaphore(0);
        for (int i = 0; i < 20; i++) {
            pool.execute(permits::acquireUninterruptibly);
        }
        permits.release(20);
        pool.shutdown();
        assertThat(pool.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(pool.getLargestPoolSize()).isEqualTo(3);
        assertThat(permits.availablePermits()).isZero();
    }
}
