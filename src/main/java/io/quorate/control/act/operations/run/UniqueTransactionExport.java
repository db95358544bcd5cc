package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.gate.erase.DataLossRules;
import io.quorate.control.act.gate.erase.Erasure;
import io.quorate.control.act.gate.erase.ErasureFacts;
import io.quorate.control.act.gate.erase.UniqueTransactions;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.model.Discard;
import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.LostTransactions;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.rewind.Reversal;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the transactions that only the server has, before an erasure. Blocks. */
record UniqueTransactionExport(
        Erasure erasure, ErasureFacts facts, OperationServices services, ServerConnections connections) {

    private static final Logger LOG = LoggerFactory.getLogger(UniqueTransactionExport.class);

    /** The value is empty if no file was written. */
    Checked<Optional<Discard.Export>> run() {
        UniqueTransactions unique = UniqueTransactions.of(facts).orElse(null);
        if (erasure.needsEmptyServer() || unique == null || unique.isEmpty()) {
            return Checked.of(Optional.empty());
        }
        String directory = services.exportDirectory().get();
        try {
            return facts.canExport()
                    ? save(Path.of(directory), unique)
                    : failed("no file can be written in " + directory, Optional.empty());
        } catch (IOException | InvalidPathException e) {
            return failed("no file can be written in " + directory + ": " + e, Optional.empty());
        } catch (ServerException e) {
            return failed(String.valueOf(e.getMessage()), Optional.empty());
        }
    }

    private Checked<Optional<Discard.Export>> save(Path directory, UniqueTransactions unique)
            throws IOException, ServerException {
        InstanceKey server = erasure.server();
        GtidSet elsewhere = facts.source().flatMap(Instance::executedGtids).orElseThrow();
        ErrantExport export = new ErrantExport(
                server, connections.to(server).binaryLogs(), facts.reversal().map(Reversal::start));
        ErrantExport.Result result = unique.hasDiverged()
                ? export.saveAll(directory)
                : export.save(directory, unique.gtids(), elsewhere, loggingServerId());
        GtidSet missing = unique.hasDiverged() ? possiblyUnique(result.missing()) : result.missing();
        Discard.Export saved = new Discard.Export(
                services.node(), result.file().toAbsolutePath().toString(), missing.isEmpty());
        if (!missing.isEmpty()) {
            return failed(
                    missing.toLine() + " are not in its binary logs; " + saved.file() + " on " + saved.node()
                            + " has the others",
                    Optional.of(saved));
        }
        LOG.warn("Exported the errant transactions of {} to {}", server, result.file());
        return Checked.of(Optional.of(saved));
    }

    /** A commit that waits for a replica has been logged. */
    private OptionalLong loggingServerId() {
        Instance server = facts.server();
        return facts.context()
                        .member(server.key())
                        .flatMap(member ->
                                LosslessEnd.of(member).filter(end -> end.hasKeptRunning(member.observation())))
                        .filter(end -> SemiSyncVerdict.of(server).guaranteedCount() > 0)
                        .isPresent()
                ? OptionalLong.of(server.serverId())
                : OptionalLong.empty();
    }

    /**
     * Every server has purged old transactions. GTIDs are reused only after a restart, so those from before the restart
     * are the same on the source. The server that restarted is a replica's source, or else the former primary itself.
     */
    private GtidSet possiblyUnique(GtidSet purged) throws ServerException {
        if (purged.isEmpty()) {
            return purged;
        }
        Instance source = facts.source().orElseThrow();
        boolean isFormerPrimary = facts.context().failoverStartedAt().isPresent()
                && !facts.server().isReplica();
        GtidSet errant =
                UnreplicatedTransactions.of(purged, source.executedGtids().orElseThrow());
        Instance restarted = isFormerPrimary ? facts.server() : source;
        return gtidsAtLastStart(restarted)
                .filter(common -> !hasReusedGtidsAmong(common, restarted))
                .map(common -> UnreplicatedTransactions.of(purged, common).union(errant))
                .orElse(purged);
    }

    /** If so, an earlier restart has caused the reuse. A primary loses its entry once the diverged replica has one. */
    private boolean hasReusedGtidsAmong(GtidSet gtidsAtStart, Instance server) {
        Optional<GtidSet> ofDivergence = facts.context()
                .member(erasure.server())
                .flatMap(member -> member.record().get(IncompleteData.class))
                .filter(entry -> entry.cause() == IncompleteData.Cause.DIVERGED)
                .flatMap(IncompleteData::missing);
        return Stream.of(
                        facts.context().member(server.key()).flatMap(LostTransactions::recordedReusedGtids),
                        ofDivergence)
                .flatMap(Optional::stream)
                .anyMatch(reused -> reused.getClass() != gtidsAtStart.getClass()
                        || !reused.subtract(gtidsAtStart).equals(reused));
    }

    /** Empty if the server has purged the binary log that it began when it last started. */
    private Optional<GtidSet> gtidsAtLastStart(Instance server) throws ServerException {
        BinaryLogs logs = connections.to(server.key()).binaryLogs();
        List<BinaryLogFile> files = logs.list();
        for (int i = files.size() - 1; i >= 0; i--) {
            if (logs.isBegunByStart(files.get(i).name())) {
                return logs.previousGtids(files.get(i).name());
            }
        }
        return Optional.empty();
    }

    private Checked<Optional<Discard.Export>> failed(String reason, Optional<Discard.Export> partial) {
        if (erasure.needsExport()) {
            return Checked.refused(DataLossRules.exportRefusal(erasure, reason));
        }
        LOG.warn("Erasing {} without a complete export: {}", erasure.server(), reason);
        return Checked.of(partial);
    }
}
