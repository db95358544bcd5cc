package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.OperationRegistry.OperationResult;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.move.Regroup;
import io.quorate.control.act.operations.plan.move.Repoint;
import io.quorate.control.act.operations.plan.move.TakeSource;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the API v1 messages for completed and partly completed operations. */
class OperationMessagesTest {

    private static final InstanceKey DB2 = SampleServers.key("db2");
    private static final InstanceKey DB3 = SampleServers.key("db3");

    private final TestNode node = new TestNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private String responseMessage(
            Operation operation,
            List<InstanceKey> movedReplicas,
            Map<InstanceKey, String> errorsByServer,
            String path) {
        return responseMessage(operation, movedReplicas, errorsByServer, Optional.empty(), path);
    }

    private String responseMessage(
            Operation operation,
            List<InstanceKey> movedReplicas,
            Map<InstanceKey, String> errorsByServer,
            Optional<InstanceKey> promotedReplica,
            String path) {
        node.operations.willReport(new OperationReport.EarlierRun(
                operation,
                new OperationResult(
                        movedReplicas,
                        new TreeMap<>(),
                        new TreeMap<>(errorsByServer),
                        promotedReplica,
                        Optional.empty())));
        return node.get("/api/" + path).json().get("Message").asText();
    }

    @Test
    void regroupNamesThePromotedReplica() {
        assertThat(responseMessage(
                        new Regroup(SampleServers.key("db1")),
                        List.of(DB3),
                        Map.of(),
                        Optional.of(DB2),
                        "regroup-replicas/db1/3306"))
                .isEqualTo("db2:3306 promoted; moved 1 replicas of db1:3306 below it; 0 errors: []");
    }

    @Test
    void failureNamesTheReplicasAlreadyMoved() {
        assertThat(responseMessage(
                        new TakeSource(DB3),
                        List.of(DB3),
                        Map.of(DB2, "db2:3306: verify replication: failed"),
                        "take-master/db3/3306"))
                .startsWith("Not done: ")
                .endsWith(
                        "db2:3306: verify replication: failed; these replicas were already moved and were not moved back: db3:3306");
    }

    @Test
    void repointNamesTheCurrentSourceOrTheGivenTarget() {
        assertThat(responseMessage(new Repoint(DB2, Optional.empty()), List.of(), Map.of(), "repoint/db2/3306"))
                .isEqualTo("Instance db2:3306 repointed at its master");
        assertThat(responseMessage(
                        new Repoint(DB2, Optional.of(DB3)), List.of(), Map.of(), "repoint/db2/3306/db3/3306"))
                .isEqualTo("Instance db2:3306 repointed at db3:3306");
    }
}
