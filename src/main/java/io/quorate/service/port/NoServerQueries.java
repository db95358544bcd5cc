package io.quorate.service.port;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.EquivalentCoordinates;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.query.LogQueries;
import io.quorate.control.act.operations.query.ServerQueries;
import io.quorate.control.act.operations.run.ErrantExport.ScriptPosition;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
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
    public CompletionStage<Checked<List<String>>> logsWithErrantTransactions(InstanceKey key) {
        return refused();
    }

    @Override
    public CompletionStage<Checked<ScriptPage>> transactions(
            InstanceKey key, GtidSet gtids, GtidSet elsewhere, Optional<ScriptPosition> from, int maxCount) {
        return refused();
    }

    @Override
    public CompletionStage<Checked<List<String>>> restartStatements(InstanceKey key, String statement) {
        return refused();
    }

    @Override
    public CompletionStage<Checked<BinlogCoordinates>> awaitPosition(
            InstanceKey key, BinlogCoordinates position, Duration timeout) {
        return refused();
    }

    @Override
    public LogQueries logs() {
        return new LogQueries() {
            @Override
            public CompletionStage<Checked<Entry>> lastPseudoGtid(InstanceKey key) {
                return refused();
            }

            @Override
            public CompletionStage<Checked<Entry>> findEventByText(InstanceKey key, String text) {
                return refused();
            }

            @Override
            public CompletionStage<Checked<Entry>> lastExecutedEvent(InstanceKey key) {
                return refused();
            }

            @Override
            public CompletionStage<Checked<BinlogCoordinates>> correlate(
                    InstanceKey key, InstanceKey otherServer, Optional<BinlogCoordinates> coordinates) {
                return refused();
            }

            @Override
            public CompletionStage<Checked<List<BinlogCoordinates>>> correlateRelayLogs(
                    InstanceKey key, InstanceKey otherServer, Optional<BinlogCoordinates> coordinates) {
                return refused();
            }

            @Override
            public List<EquivalentCoordinates.ServerCoordinates> equivalentCoordinates(
                    InstanceKey server, BinlogCoordinates coordinates) {
                return List.of();
            }
        };
    }

    private static <T> CompletionStage<Checked<T>> refused() {
        return CompletableFuture.completedFuture(
                Checked.refused(RefusalCode.UNKNOWN_SERVER, "this node runs as 'quorate kv' and monitors no servers"));
    }
}
