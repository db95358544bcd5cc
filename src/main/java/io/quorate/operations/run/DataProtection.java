package io.quorate.operations.run;

import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.move.Provisioning;
import io.quorate.operations.plan.move.ResumedCopy.RepeatCopy;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link Provisioning} from deleting data without a confirmation, or errant transactions without an export.
 * Methods block.
 *
 * @param failoverStartedAt the start of the failover that left the server behind, if one did
 */
record DataProtection(
        Provisioning operation,
        Topology topology,
        Optional<Instant> failoverStartedAt,
        OperationServices services,
        ServerConnections connections) {

    private static final Logger LOG = LoggerFactory.getLogger(DataProtection.class);

    /** Changes nothing, so it also runs in a dry run. */
    Optional<Refusal> check() throws ServerException {
        if (!operation.options().mayErase()) {
            return checkEmpty();
        }
        return operation.options().isExportOptional()
                ? Optional.empty()
                : obstacleToExport(readErrant()).map(this::exportRefusal);
    }

    private Optional<Refusal> checkEmpty() throws ServerException {
        InstanceKey server = operation.server();
        Optional<List<String>> databases = connections.to(server).cloning().userDatabases();
        if (databases.isEmpty()) {
            return Optional.of(new Refusal(
                    RefusalCode.WRONG_STATE,
                    server + " may hold data: the topology account cannot list all its databases",
                    "GRANT REFERENCES ON *.* to the topology account there, or confirm with --erase"));
        }
        if (databases.get().isEmpty() || holdsEarlierAttempt()) {
            return Optional.empty();
        }
        return Optional.of(new Refusal(
                RefusalCode.WRONG_STATE,
                server + " holds data, such as the database " + databases.get().get(0),
                "check that it is the right server, then confirm with --erase, which deletes all its data"));
    }

    /** Whether the server, which was empty when the copy began, now has transactions of its source and no others. */
    private boolean holdsEarlierAttempt() throws ServerException {
        return operation instanceof RepeatCopy
                && executed(operation.server()).filter(set -> !set.isEmpty()).isPresent()
                && readErrant().filter(GtidSet::isEmpty).isPresent();
    }

    /** Exports the errant transactions. The value names the node and the file, and is empty if none was written. */
    Checked<String> export() {
        if (!operation.options().mayErase()) {
            return Checked.of("");
        }
        Export export;
        try {
            export = tryExport();
        } catch (IOException | InvalidPathException e) {
            export = new Export("", Optional.of("no file can be written in " + directory() + ": " + e));
        } catch (ServerException e) {
            export = new Export("", Optional.of(String.valueOf(e.getMessage())));
        }
        if (export.failure().isEmpty()) {
            return Checked.of(export.location());
        }
        if (!operation.options().isExportOptional()) {
            return Checked.refused(exportRefusal(export.failure().get()));
        }
        LOG.warn(
                "Erasing {} without a complete export: {}",
                operation.server(),
                export.failure().get());
        return Checked.of(export.location().isEmpty() ? "" : export.location() + " (incomplete)");
    }

    private record Export(String location, Optional<String> failure) {}

    private Export tryExport() throws IOException, ServerException {
        InstanceKey server = operation.server();
        Optional<GtidSet> errant = readErrant();
        Optional<String> obstacle = obstacleToExport(errant);
        if (errant.isEmpty() || errant.get().isEmpty() || directory().isEmpty()) {
            return new Export("", obstacle);
        }
        ErrantExport export = new ErrantExport(server, connections.to(server).binaryLogs());
        ErrantExport.Result result = export.save(
                Path.of(directory()), errant.get(), executed(operation.below()).orElseGet(MariaDbGtidSet::empty));
        String location = result.file().toAbsolutePath() + " on " + services.node();
        if (!result.missing().isEmpty()) {
            return new Export(
                    location,
                    Optional.of(result.missing().toLine()
                            + " are not in its binary logs; " + location
                            + " has the others"));
        }
        LOG.warn("Exported the errant transactions {} of {} to {}", errant.get().toLine(), server, result.file());
        return new Export(
                location,
                readErrant().equals(errant) ? obstacle : Optional.of("a client wrote to the server during the export"));
    }

    private Optional<String> obstacleToExport(Optional<GtidSet> errant) {
        if (errant.isEmpty()) {
            return Optional.of("the executed GTID sets are unknown");
        }
        if (!errant.get().isEmpty() && directory().isEmpty()) {
            return Optional.of("ErrantTransactionsDirectory is not set");
        }
        // A MariaDB position does not show where in the binary logs the reuse began.
        return reusedGtids()
                .filter(MariaDbGtidSet.class::isInstance)
                .map(gtids -> "it has reused GTIDs up to " + gtids.toLine() + "; save its binary logs yourself");
    }

    private Refusal exportRefusal(String reason) {
        return new Refusal(
                RefusalCode.ERRANT_TRANSACTIONS,
                "the errant transactions of " + operation.server() + " cannot be exported: " + reason,
                "nothing was deleted; fix the cause, or accept their loss with --discard-errant");
    }

    /** The source is read last, so that a transaction that has just been replicated does not look errant. */
    private Optional<GtidSet> readErrant() throws ServerException {
        Optional<GtidSet> executed = executed(operation.server());
        Optional<GtidSet> sourceExecuted = executed(operation.below());
        return executed.flatMap(set -> sourceExecuted.map(other -> UnreplicatedTransactions.of(set, other)))
                .map(errant -> reusedGtids().map(errant::union).orElse(errant));
    }

    /** The source has other transactions under these GTIDs, so a comparison of GTID sets does not find them. */
    private Optional<GtidSet> reusedGtids() {
        return topology.member(operation.server())
                .flatMap(server -> topology.member(operation.below())
                        .flatMap(Member::instance)
                        .flatMap(source ->
                                LostTransactions.gtidsReusedByFormerPrimary(server, source, failoverStartedAt)));
    }

    private Optional<GtidSet> executed(InstanceKey server) throws ServerException {
        return connections.to(server).readStatus().executed();
    }

    private String directory() {
        return services.exportDirectory().get();
    }
}
