package io.quorate.control.act.operations.query;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.run.ErrantExport.ScriptPosition;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.TransactionScript;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Read-only queries that need a connection to the server. They take no locks, may be called from any thread and must
 * not block. Failures are returned as refusals, not as exceptions.
 */
public interface ServerQueries {

    /** Probes a server without discovering it; empty if it is unreachable. */
    CompletionStage<Optional<Instance>> probe(InstanceKey key);

    /** Returns the binary log files that contain the server's errant transactions, oldest first. */
    CompletionStage<Checked<List<String>>> logsWithErrantTransactions(InstanceKey key);

    /**
     * Reads one page of transactions from the server's binary log, as scripts that another server can execute.
     *
     * @param elsewhere on MariaDB, the GTIDs after which the wanted transactions start
     * @param from the {@code next} value of the previous page; empty for the first page
     * @param maxCount the page size
     */
    CompletionStage<Checked<ScriptPage>> transactions(
            InstanceKey key, GtidSet gtids, GtidSet elsewhere, Optional<ScriptPosition> from, int maxCount);

    /**
     * One page of transactions.
     *
     * @param next the start of the next page; empty on the last page
     */
    record ScriptPage(List<TransactionScript> scripts, long total, Optional<ScriptPosition> next) {}

    /**
     * Returns statements that stop the running replication threads, execute the given statement and restart the
     * threads. Each ends with a semicolon. An empty statement is omitted.
     */
    CompletionStage<Checked<List<String>>> restartStatements(InstanceKey key, String statement);

    /**
     * Waits until a replica has executed up to the coordinates in its source's binary log.
     *
     * @return the executed coordinates, or a refusal if the SQL thread stops or the timeout expires
     */
    CompletionStage<Checked<BinlogCoordinates>> awaitPosition(
            InstanceKey key, BinlogCoordinates target, Duration timeout);

    LogQueries logs();
}
