package io.quorate.adapters.mysql.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TlsRequirementsTest {

    @Test
    void aCachedTlsRequirementExpiresAfterItsTtlUnlessTheTtlIsZero() {
        InstanceKey key = new InstanceKey("db1", 3306);
        AtomicLong nowNanos = new AtomicLong();
        TlsRequirements requirements = new TlsRequirements(nowNanos::get);
        assertThat(requirements.contains(key, Duration.ZERO)).isFalse();
        requirements.add(key);
        nowNanos.set(Duration.ofSeconds(10).toNanos());

        assertThat(requirements.contains(key, Duration.ofSeconds(11))).isTrue();
        assertThat(requirements.contains(key, Duration.ofSeconds(10))).isFalse();
        assertThat(requirements.contains(key, Duration.ZERO)).isTrue();
    }
}
