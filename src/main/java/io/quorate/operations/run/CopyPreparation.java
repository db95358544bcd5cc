package io.quorate.operations.run;

import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.executor.StepGuard;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.move.PendingCopy.Phase;
import io.quorate.operations.plan.move.Provisioning;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects a server's data before a {@link Provisioning} erases it, and runs the copy hooks. Methods block.
 *
 * @param hookDonor empty if the plan copies the data with the clone plugin
 * @param exportDirectory {@code ErrantTransactionsDirectory}; empty if it is not set
 */
record CopyPreparation(
        Provisioning operation,
        Optional<InstanceKey> hookDonor,
        ServerConnections connections,
        PendingCopies pendingCopies,
        CopyHooks hooks,
        String exportDirectory) {

    private static final Logger LOG = LoggerFactory.getLogger(CopyPreparation.class);

    Map<InstanceKey, InstanceKey> hookDonors() {
        return hookDonor.map(donor -> Map.of(operation.server(), donor)).orElse(Map.of());
    }

    /** Changes nothing, so it also runs in a dry run. */
    Optional<Refusal> check() {
        return hookDonor.isPresent() && !hooks.areConfigured(operation)
                ? Optional.of(new Refusal(
                        RefusalCode.CANNOT_REPLICATE,
                        operation.server() + " has no clone plugin, and no hook is configured to copy the data",
                        "set CopyProcesses"))
                : checkConfirmed();
    }

    /** Copies the data if the server has no clone plugin. Returns why the server must not be attached. */
    Optional<String> runHooks(StepGuard guard) {
        if (hookDonor.isEmpty()) {
            return Optional.empty();
        }
        try {
            Optional<GtidSet> expected =
                    connections.to(hookDonor.get()).readStatus().executed();
            Optional<String> rejection = guard.rejectionReason();
            if (rejection.isPresent()) {
                return Optional.of("the copy did not start: " + rejection.get());
            }
            Optional<String> failure = hooks.run(operation, hookDonor.get());
            if (failure.isPresent()) {
                return Optional.of("CopyProcesses failed, and the server's data may be incomplete: " + failure.get());
            }
            connections.to(operation.server()).close();
            boolean hasCopy = connections
                    .to(operation.server())
                    .readStatus()
                    .executed()
                    .flatMap(executed -> expected.map(executed::contains))
                    .orElse(false);
            return hasCopy
                    ? pendingCopies.store(operation, Phase.COPIED).map(Refusal::message)
                    : Optional.of("CopyProcesses succeeded, but the server lacks transactions of " + hookDonor.get()
                            + "; the hook must restore the data and its GTID position");
        } catch (ServerException e) {
            return Optional.of("the copy cannot be verified: " + e.getMessage());
        }
    }

    private Optional<Refusal> checkConfirmed() {
        if (operation.options().mayErase()) {
            return Optional.empty();
        }
        InstanceKey server = operation.server();
        Optional<List<String>> databases;
        try {
            databases = connections.to(server).cloning().userDatabases();
        } catch (ServerException e) {
            return Optional.of(unreachable(e));
        }
        if (databases.isEmpty()) {
            return Optional.of(new Refusal(
                    RefusalCode.WRONG_STATE,
                    server + " may hold data: the topology account cannot list all its databases",
                    "GRANT REFERENCES ON *.* to the topology account there, or confirm with --erase"));
        }
        return databases
                .filter(names -> !names.isEmpty())
                .map(names -> new Refusal(
                        RefusalCode.WRONG_STATE,
                        server + " holds data, such as the database " + names.get(0),
                        "check that it is the right server, then confirm with --erase, which deletes all its data"));
    }

    /** Exports the errant transactions, sets the bandwidth and records the copy. Returns why the copy must not start. */
    Optional<Refusal> run() {
        try {
            Optional<Refusal> refusal = operation.options().mayErase() ? exportOrRefuse() : Optional.empty();
            if (refusal.isEmpty() && hookDonor.isEmpty() && operation.options().maxBandwidth() > 0) {
                connections
                        .to(operation.server())
                        .cloning()
                        .limitBandwidth(operation.options().maxBandwidth());
            }
            return refusal.or(
                    () -> pendingCopies.store(operation, hookDonor.isPresent() ? Phase.HOOKS : Phase.CLONING));
        } catch (ServerException e) {
            return Optional.of(unreachable(e));
        }
    }

    private Optional<Refusal> exportOrRefuse() {
        Optional<String> failure;
        try {
            failure = export();
        } catch (IOException | InvalidPathException e) {
            failure = Optional.of("no file can be written in " + exportDirectory + ": " + e);
        } catch (ServerException e) {
            failure = Optional.of(String.valueOf(e.getMessage()));
        }
        if (failure.isPresent() && operation.options().isExportOptional()) {
            LOG.warn("Erasing {} without a complete export: {}", operation.server(), failure.get());
            return Optional.empty();
        }
        return failure.map(reason -> new Refusal(
                RefusalCode.ERRANT_TRANSACTIONS,
                "the errant transactions of " + operation.server() + " cannot be exported: " + reason,
                "nothing was deleted; fix the cause, or accept their loss with --discard-errant"));
    }

    /** Returns why the export is incomplete. */
    private Optional<String> export() throws IOException, ServerException {
        InstanceKey server = operation.server();
        Optional<GtidSet> errant = readErrant();
        if (errant.isEmpty()) {
            return Optional.of("the executed GTID sets are unknown");
        }
        if (errant.get().isEmpty()) {
            return Optional.empty();
        }
        if (exportDirectory.isEmpty()) {
            return Optional.of("ErrantTransactionsDirectory is not set");
        }
        ErrantExport export = new ErrantExport(server, connections.to(server).binaryLogs());
        Path directory = Path.of(exportDirectory);
        ErrantExport.Result result = errant.get() instanceof OracleGtidSet gtids
                ? export.writeScript(directory, gtids)
                : export.writeBinaryLog(
                        directory,
                        connections
                                .to(operation.below())
                                .readStatus()
                                .executed()
                                .orElseThrow());
        if (!result.missing().isEmpty()) {
            return Optional.of(result.missing().toLine() + " are purged or cannot be converted to SQL; " + result.file()
                    + " has the others");
        }
        LOG.warn("Exported the errant transactions {} of {} to {}", errant.get().toLine(), server, result.file());
        return readErrant().equals(errant)
                ? Optional.empty()
                : Optional.of("a client wrote to the server during the export");
    }

    /** The source is read last, so that a transaction that has just been replicated does not look errant. */
    private Optional<GtidSet> readErrant() throws ServerException {
        Optional<GtidSet> executed =
                connections.to(operation.server()).readStatus().executed();
        Optional<GtidSet> sourceExecuted =
                connections.to(operation.below()).readStatus().executed();
        return executed.flatMap(set -> sourceExecuted.map(other -> UnreplicatedTransactions.of(set, other)));
    }

    private Refusal unreachable(ServerException e) {
        return new Refusal(
                RefusalCode.UNREACHABLE,
                operation.server() + " cannot be prepared for the copy: " + e.getMessage(),
                "check that server and the privileges of the topology account, then retry");
    }
}
