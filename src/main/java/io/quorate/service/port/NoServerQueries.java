package io.quorate.service.port;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.EquivalentCoordinates;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.query.LogQueries;
import io.quorate.operations.query.ServerQueries;
import io.quorate.raft.core.log.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The server queries of a node that monitors no servers. All results are empty or refused. */
final class NoServerQueries implements ServerQueries {

    @Override
    public CompletionStage<Optional<Instance>> probe(InstanceKey key) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletionStage<Checked<List<String>>> errantLogs(InstanceKey key) {
        return none();
    }

    @Override
    public CompletionStage<Checked<Scripts>> transactions(
            InstanceKey key, OracleGtidSet wanted, Optional<BinlogCoordinates> from, int maxCount) {
        return none();
    }

    @Override
    public CompletionStage<Checked<List<String>>> restartStatements(InstanceKey key, String statement) {
        return none();
    }

    @Override
    public CompletionStage<Checked<BinlogCoordinates>> awaitPosition(
            InstanceKey key, BinlogCoordinates wanted, Duration timeout) {
        return none();
    }

    @Override
    public LogQueries logs() {
        return new LogQueries() {
            @Override
            public CompletionStage<Checked<Entry>> lastPseudoGtid(InstanceKey key) {
                return none();
            }

            @Override
            public CompletionStage<Checked<Entry>> find(InstanceKey key, String text) {
                return none();
            }

            @Override
            public CompletionStage<Checked<Entry>> lastExecuted(InstanceKey key) {
                return none();
            }

            @Override
            public CompletionStage<Checked<BinlogCoordinates>> correlate(
                    InstanceKey key, InstanceKey other, Optional<BinlogCoordinates> at) {
                return none();
            }

            @Override
            public CompletionStage<Checked<List<BinlogCoordinates>>> correlateRelayLogs(
                    InstanceKey key, InstanceKey other, Optional<BinlogCoordinates> at) {
                return none();
            }

            @Override
            public List<EquivalentCoordinates.ServerCoordinates> equivalents(InstanceKey server, BinlogCoordinates at) {
                return List.of();
            }
        };
    }

    private static <T> CompletionStage<Checked<T>> none() {
        return CompletableFuture.completedFuture(
                Checked.refused(RefusalCode.UNKNOWN_SERVER, "this node runs as 'quorate kv' and monitors no servers"));
    }
}
