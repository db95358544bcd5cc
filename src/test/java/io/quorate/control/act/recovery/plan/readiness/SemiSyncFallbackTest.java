package io.quorate.control.act.recovery.plan.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SemiSyncFallbackTest {

    private static Readiness readiness(String primary, String replica) {
        return Readiness.of(ReadinessFixtures.of(
                "db1 semi-sync-plugins clients=1 " + primary + "\n+ db2 semi-sync-plugins semi-sync-replica " + replica,
                ReadinessFixtures.RECOVER_ALL));
    }

    private static List<String> warnings(Readiness readiness) {
        return readiness.warnings().stream()
                .filter(warning -> warning.kind() == Warning.Kind.IMPATIENT_SEMI_SYNC)
                .map(Warning::sentence)
                .toList();
    }

    @Test
    void isLosslessWhenEveryServerHasALongTimeout() {
        Readiness readiness = readiness("semi-sync-active semi-sync-timeout=1h", "semi-sync-timeout=1h");

        assertThat(warnings(readiness)).isEmpty();
        assertThat(readiness.maxLoss()).contains(MaxLoss.NONE);
    }

    @Test
    void warnsOfAShortTimeoutOnThePrimaryOrACandidate() {
        Readiness readiness = readiness("semi-sync-active semi-sync-timeout=10s", "semi-sync-timeout=10s");

        assertThat(warnings(readiness))
                .singleElement()
                .asString()
                .contains("rpl_semi_sync_source_timeout")
                .endsWith("on db1:3306, db2:3306");
        assertThat(readiness.maxLoss()).contains(MaxLoss.SEMI_SYNC_FALLBACK);
        assertThat(warnings(readiness("semi-sync-active semi-sync-timeout=1h", "semi-sync-timeout=10s")))
                .singleElement()
                .asString()
                .endsWith("on db2:3306");
    }

    @Test
    void warnsWhenWaitNoReplicaIsOff() {
        Readiness readiness =
                readiness("semi-sync-active semi-sync-timeout=1h no-wait-without-replicas", "semi-sync-timeout=1h");

        assertThat(warnings(readiness))
                .singleElement()
                .asString()
                .endsWith("rpl_semi_sync_source_wait_no_replica is OFF on db1:3306");
        assertThat(readiness.maxLoss()).contains(MaxLoss.SEMI_SYNC_FALLBACK);
    }

    @Test
    void asynchronousReplicationHasNoFallbackWarnings() {
        Readiness readiness = readiness("", "semi-sync-timeout=10s no-wait-without-replicas");

        assertThat(warnings(readiness)).isEmpty();
        assertThat(readiness.maxLoss()).contains(MaxLoss.UNRECEIVED);
    }
}
