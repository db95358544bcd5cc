package io.quorate.control.observe.readmodel;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SuccessorChainTest {

    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    private final List<RecoveryRecord> recoveries = new ArrayList<>();

    private void addRecovery(String failedServer, String promotedServer) {
        addRecovery(RecoveryKind.PRIMARY, failedServer, promotedServer);
    }

    private void addRecovery(RecoveryKind kind, String failedServer, String promotedServer) {
        Optional<InstanceKey> successor =
                promotedServer.isEmpty() ? Optional.empty() : Optional.of(Topologies.key(promotedServer));
        long id = recoveries.size() + 1L;
        recoveries.add(new RecoveryRecord(
                id,
                "uid" + id,
                kind,
                new FailureSummary(
                        Topologies.key(failedServer),
                        "DeadMaster",
                        "",
                        List.of(),
                        failedServer,
                        failedServer,
                        "",
                        true,
                        false,
                        List.of(),
                        ""),
                "node1",
                1,
                id,
                NOW,
                NOW,
                Optional.of(NOW),
                Optional.of(new RecoveryRecord.Result(
                        successor.isPresent(),
                        successor,
                        "",
                        "",
                        BinlogCoordinates.NONE,
                        List.of(),
                        List.of(),
                        List.of())),
                Optional.empty(),
                Optional.empty(),
                false));
    }

    private Optional<String> successorOf(String failedServer) {
        return SuccessorChain.currentSuccessorOf(Topologies.key(failedServer), recoveries)
                .map(InstanceKey::host);
    }

    @Test
    void returnsThePromotedServer() {
        addRecovery("db1", "db2");
        assertThat(successorOf("db1")).contains("db2");
    }

    @Test
    void followsConsecutiveFailovers() {
        addRecovery("db1", "db2");
        addRecovery("db2", "db3");
        assertThat(successorOf("db1")).contains("db3");
    }

    @Test
    void startsFromTheServersLatestFailover() {
        addRecovery("db2", "db3");
        addRecovery("db1", "db3");
        addRecovery("db1", "db2");
        assertThat(successorOf("db1")).contains("db2");
    }

    @Test
    void isEmptyWithoutASuccessfulRecovery() {
        addRecovery("db1", "");
        assertThat(successorOf("db1")).isEmpty();
        assertThat(successorOf("db2")).isEmpty();
    }

    @Test
    void aServerThatWasPromotedAgainHasNoSuccessor() {
        addRecovery("db1", "db2");
        addRecovery("db2", "db1");
        assertThat(successorOf("db1")).isEmpty();
        assertThat(successorOf("db2")).contains("db1");
    }

    @Test
    void ignoresSemiSyncAndIntermediateSourceRecoveries() {
        addRecovery("db1", "db2");
        addRecovery(RecoveryKind.SEMI_SYNC, "db1", "db1");
        addRecovery(RecoveryKind.INTERMEDIATE_SOURCE, "db5", "db6");
        assertThat(SuccessorChain.currentSuccessorOf(Topologies.key("db1"), recoveries))
                .contains(Topologies.key("db2"));
        assertThat(SuccessorChain.currentSuccessorOf(Topologies.key("db5"), recoveries))
                .isEmpty();
    }
}
