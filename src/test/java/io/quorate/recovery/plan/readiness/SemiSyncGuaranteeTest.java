package io.quorate.recovery.plan.readiness;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SemiSyncGuaranteeTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private static SemiSync primary(Duration timeout, boolean waitsWithoutReplicas) {
        return new SemiSync(true, true, true, timeout, 1, waitsWithoutReplicas, 2, 0, false, false, 0, false);
    }

    private static SemiSync replica(Duration timeout, boolean waitsWithoutReplicas) {
        return new SemiSync(true, false, false, timeout, 1, waitsWithoutReplicas, 0, 0, true, true, 0, false);
    }

    private static SemiSyncGuarantee guarantee(SemiSync primary, SemiSync replica) {
        return new SemiSyncGuarantee(
                primary, new TreeMap<InstanceKey, SemiSync>(Map.of(key("db1"), primary, key("db2"), replica)));
    }

    @Test
    void isLosslessWhenEveryServerHasALongTimeout() {
        SemiSyncGuarantee losslessGuarantee = guarantee(primary(HOUR, true), replica(HOUR, true));
        assertThat(losslessGuarantee.fallbackWarnings()).isEmpty();
        assertThat(losslessGuarantee.risk())
                .isEqualTo("no acknowledged commit would be lost: commits wait for 1 of 2 semi-synchronous replicas");
    }

    @Test
    void warnsOfAShortTimeoutOnThePrimaryOrACandidate() {
        SemiSyncGuarantee withDefaultTimeouts =
                guarantee(primary(Duration.ofSeconds(10), true), replica(Duration.ofSeconds(10), true));
        assertThat(withDefaultTimeouts.fallbackWarnings())
                .singleElement()
                .asString()
                .contains("rpl_semi_sync_source_timeout")
                .endsWith("less than an hour on db1:3306, db2:3306");
        assertThat(withDefaultTimeouts.risk()).contains("can fall back to asynchronous");
        assertThat(guarantee(primary(HOUR, true), replica(Duration.ofSeconds(10), true))
                        .fallbackWarnings())
                .singleElement()
                .asString()
                .endsWith("on db2:3306");
    }

    @Test
    void warnsWhenWaitNoReplicaIsOff() {
        SemiSyncGuarantee noWaitWithoutReplicas = guarantee(primary(HOUR, false), replica(HOUR, true));
        assertThat(noWaitWithoutReplicas.fallbackWarnings())
                .containsExactly("commits do not wait at all once too few replicas are connected:"
                        + " rpl_semi_sync_source_wait_no_replica is OFF on db1:3306");
        assertThat(noWaitWithoutReplicas.risk()).contains("can fall back to asynchronous");
    }

    @Test
    void asynchronousReplicationHasNoFallbackWarnings() {
        SemiSyncGuarantee withoutSemiSync = guarantee(SemiSync.NONE, replica(Duration.ofSeconds(10), false));
        assertThat(withoutSemiSync.fallbackWarnings()).isEmpty();
        assertThat(withoutSemiSync.risk()).contains("asynchronous");
    }
}
