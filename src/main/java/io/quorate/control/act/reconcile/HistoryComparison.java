package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.LoggedHistory;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.binlog.TransactionStamps.Stamp;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.control.act.reconcile.plan.ServerRepair.CompareReplica;
import io.quorate.control.act.reconcile.plan.ServerRepair.CompareRestart;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecordEntry.IntactRestart;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.ServerRecord;
import io.quorate.model.UncomparedGtids;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Settles a doubt about reused GTIDs from the binary logs. The doubt stays without a proof. Blocks, and returns the delay until a retry. */
record HistoryComparison(RecoveryServices services, Consumer<Set<InstanceKey>> probeNow) {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryComparison.class);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /** Long, because a comparison can read a whole file. */
    private static final Duration RETRY_DELAY = Duration.ofMinutes(10);

    Duration run(CompareRestart repair) {
        InstanceKey key = repair.server().key();
        ServerRecord seen = services.state().recordOf(key);
        GtidSet first;
        try (ServerGateway former = open(key);
                ServerGateway successor = open(repair.successor())) {
            List<Stamp> stamps = firstSinceFailure(new LoggedHistory(former.binaryLogs()), repair);
            first = stamps.stream().map(Stamp::gtid).reduce(GtidSet::union).orElse(null);
            if (first == null || !coversEverySeries(first, repair.shared())) {
                return RETRY_DELAY;
            }
            for (Stamp stamp : stamps) {
                if (new LoggedHistory(successor.binaryLogs()).compare(stamp) != LoggedHistory.Match.SAME) {
                    return RETRY_DELAY;
                }
            }
        } catch (ServerException e) {
            return failed(key, e);
        }
        UncomparedGtids doubt = new UncomparedGtids(first);
        boolean isSettled = repair.others().stream().allMatch(other -> put(other, doubt))
                && put(
                        key,
                        new IntactRestart(repair.server()
                                .gtid()
                                .binlogStart()
                                .orElseThrow()
                                .id()))
                && RecordChange.remove(key, seen, ReusedGtids.class)
                        .map(change -> services.commit(change).isDone())
                        .orElse(true);
        if (isSettled) {
            LOG.info("{} has the transactions that {} wrote after its restart", repair.successor(), key);
            probeNow.accept(Set.of(key));
        }
        return Duration.ZERO;
    }

    /** The times are compared on the server's own clock. */
    private List<Stamp> firstSinceFailure(LoggedHistory history, CompareRestart repair) throws ServerException {
        Duration window = Duration.between(repair.failedAt(), services.now()).plusSeconds(2);
        List<Stamp> stamps = new ArrayList<>();
        Instant oldest = Instant.MIN;
        for (List<Stamp> start : history.firstAfterEachStart(repair.server().serverId())) {
            if (start.isEmpty() || start.getFirst().time().isBefore(oldest)) {
                break;
            }
            oldest = stamps.isEmpty() ? start.getFirst().time().minus(window) : oldest;
            stamps.addAll(start);
        }
        return stamps;
    }

    /** Each MariaDB domain and each MySQL tag has numbers of its own. */
    private static boolean coversEverySeries(GtidSet compared, GtidSet shared) {
        return shared.fold(
                all -> compared instanceof OracleGtidSet first
                        && all.startingAt(first).equals(all),
                all -> compared instanceof MariaDbGtidSet first
                        && first.domainIds().containsAll(all.domainIds()));
    }

    Duration run(CompareReplica repair) {
        GtidSet gtids = repair.entry().gtids();
        boolean isSame;
        try (ServerGateway replica = open(repair.replica());
                ServerGateway primary = open(repair.primary())) {
            List<Stamp> own = new LoggedHistory(replica.binaryLogs()).findAll(gtids);
            List<Stamp> ofPrimary = new LoggedHistory(primary.binaryLogs()).findAll(gtids);
            if (own.isEmpty() || ofPrimary.isEmpty()) {
                return RETRY_DELAY;
            }
            isSame = own.equals(ofPrimary);
        } catch (ServerException e) {
            return failed(repair.replica(), e);
        }
        if (isSame
                || put(repair.replica(), new IncompleteData(IncompleteData.Cause.DIVERGED, Optional.of(gtids), ""))) {
            var _ = services.commit(new RecordChange.RemoveEntry(repair.replica(), repair.entry()))
                    .isDone();
        }
        return Duration.ZERO;
    }

    private ServerGateway open(InstanceKey server) {
        return services.gateways().withTimeout(server, READ_TIMEOUT);
    }

    private static Duration failed(InstanceKey server, ServerException e) {
        LOG.warn("Cannot compare the binary logs of {}: {}", server, e.getMessage());
        return e.failure().isUnreachable() ? READ_TIMEOUT : RETRY_DELAY;
    }

    private boolean put(InstanceKey server, RecordEntry entry) {
        return services.commit(RecordChange.put(server, services.state().recordOf(server), entry))
                .isDone();
    }
}
