package io.quorate.adapters.mysql.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.SourceChange.Positioning;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RegisteredNamesTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final InstanceKey VIP = new InstanceKey("vip", 3306);

    /** The server behind the virtual name, or empty if the name is unreachable. */
    private Optional<InstanceKey> serverBehindVip = Optional.of(DB1);

    private boolean skipsVerificationForBinlogServers = true;
    private final RegisteredNames names = new RegisteredNames(
            () -> Map.of(DB1, "vip"),
            key -> {
                InstanceKey reachedServer =
                        key.equals(VIP) ? serverBehindVip.orElseThrow(RegisteredNamesTest::timeoutException) : key;
                return "server " + reachedServer;
            },
            () -> skipsVerificationForBinlogServers);

    private static ServerException timeoutException() {
        ProbeFailure failure = new ProbeFailure(ProbeFailure.Kind.TIMEOUT, "vip does not answer", false);
        return new ServerException(failure, 0, new IllegalStateException());
    }

    private InstanceKey configuredSource(InstanceKey source) {
        return names.withRegisteredName(new SourceChange(source, Positioning.UNCHANGED, Optional.empty()))
                .source();
    }

    @Test
    void replicasAreConfiguredWithTheRegisteredName() {
        assertThat(configuredSource(DB1)).isEqualTo(VIP);
        assertThat(configuredSource(DB2)).isEqualTo(DB2);
    }

    @Test
    void aDetachedSourceStaysDetached() {
        assertThat(configuredSource(DB1.detached())).isEqualTo(DB1.detached());
    }

    @Test
    void ignoresARegisteredNameThatPointsToAnotherServer() {
        serverBehindVip = Optional.of(DB2);
        assertThat(configuredSource(DB1)).isEqualTo(DB1);
    }

    @Test
    void ignoresAnUnreachableRegisteredName() {
        serverBehindVip = Optional.empty();
        assertThat(configuredSource(DB1)).isEqualTo(DB1);
    }

    @Test
    void verifyingTheRegisteredNameOfABinlogServerCanBeDisabled() {
        serverBehindVip = Optional.empty();
        names.recordProbe(DB1, /* isBinlogServer= */ true);
        assertThat(configuredSource(DB1)).isEqualTo(VIP);
        skipsVerificationForBinlogServers = false;
        assertThat(configuredSource(DB1)).isEqualTo(DB1);
    }
}
