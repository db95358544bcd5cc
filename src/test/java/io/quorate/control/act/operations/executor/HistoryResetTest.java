package io.quorate.control.act.operations.executor;

import static io.quorate.control.act.operations.executor.StepFailures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.FailingTransaction;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topologies;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests replacing {@code gtid_executed}, and restoring it after a failure at any point. */
class HistoryResetTest {

    private static final InstanceKey KEY = new InstanceKey("db2", 3306);
    private static final String SOURCE_UUID = "00000000-0000-0000-0000-000000000001";
    private static final String REPLICA_UUID = "00000000-0000-0000-0000-000000000002";
    private static final GtidSet ERRANT_GTIDS = GtidSet.parse(REPLICA_UUID + ":1-3");
    private static final GtidSet GTIDS_TO_KEEP = GtidSet.parse(SOURCE_UUID + ":1-10");

    private final FakeHistory server = new FakeHistory(GTIDS_TO_KEEP.union(ERRANT_GTIDS));
    private final List<String> storeCalls = new ArrayList<>();
    private Optional<String> storeFailure = Optional.empty();

    private HistoryReset newHistoryReset() {
        return new HistoryReset(KEY, server::status, server, new ManualTasks(), new StepStateStore() {
            @Override
            public void storeGtidsToRestore(InstanceKey key, GtidSet gtidsToKeep) throws StepFailure {
                storeCalls.add(key + " stores " + gtidsToKeep.toLine() + " while gtid_executed is "
                        + server.executed.toLine());
                if (storeFailure.isPresent()) {
                    throw new StepFailure(storeFailure.get());
                }
            }

            @Override
            public void markGtidsRestored(InstanceKey key) {
                storeCalls.add(key + " is marked as restored");
            }
        });
    }

    private Optional<String> remove(GtidSet errant, Supplier<Checked<Instance>> gate, Runnable beforeReset)
            throws ServerException {
        return failureOf(() -> newHistoryReset().remove(errant, gate, beforeReset));
    }

    private Optional<String> restore(GtidSet gtids) throws ServerException {
        return failureOf(() -> newHistoryReset().restore(gtids));
    }

    private Checked<Instance> admit() {
        return Checked.of(Topologies.parse("db2 gtid=" + server.executed.toLine())
                .primary()
                .flatMap(Member::instance)
                .orElseThrow());
    }

    @Test
    void deletesNothingThatTheGateRefuses() throws ServerException {
        assertThat(remove(ERRANT_GTIDS, () -> Checked.refused(RefusalCode.WRONG_STATE, "in use"), () -> {}))
                .isPresent();
        assertThat(server.executed).isEqualTo(GTIDS_TO_KEEP.union(ERRANT_GTIDS));
    }

    @Test
    void keepsATransactionThatArrivesWhileTheGtidsAreBeingStored() throws ServerException {
        GtidSet later = server.executed.union(GtidSet.parse(SOURCE_UUID + ":11"));
        Optional<String> failure = remove(
                ERRANT_GTIDS,
                () -> {
                    server.executed = later;
                    return admit();
                },
                () -> {});
        assertThat(failure).isPresent();
        assertThat(server.executed).isEqualTo(later);
    }

    @Test
    void storesTheGtidsToKeepBeforeTheReset() throws ServerException {
        assertThat(remove(ERRANT_GTIDS, this::admit, () -> {})).isEmpty();
        assertThat(server.executed).isEqualTo(GTIDS_TO_KEEP);
        assertThat(storeCalls)
                .containsExactly(
                        "db2:3306 stores " + GTIDS_TO_KEEP.toLine() + " while gtid_executed is "
                                + GTIDS_TO_KEEP.union(ERRANT_GTIDS).toLine(),
                        "db2:3306 is marked as restored");
    }

    @Test
    void doesNotResetIfTheGtidsToKeepCannotBeStored() throws ServerException {
        storeFailure = Optional.of("no majority");
        assertThat(remove(ERRANT_GTIDS, this::admit, () -> {})).get().asString().contains("no majority");
        assertThat(server.executed).isEqualTo(GTIDS_TO_KEEP.union(ERRANT_GTIDS));
    }

    @Test
    void theErrorMessageListsTheGtidsToRestore() throws ServerException {
        server.setPurgedFailuresLeft = 99;
        assertThat(remove(ERRANT_GTIDS, this::admit, () -> {}))
                .get()
                .asString()
                .contains("SET GLOBAL gtid_purged = '" + GTIDS_TO_KEEP.toLine() + "'");
        assertThat(server.executed.isEmpty()).isTrue();
        assertThat(storeCalls).hasSize(1);
        server.setPurgedFailuresLeft = 0;
        assertThat(restore(GTIDS_TO_KEEP)).isEmpty();
        assertThat(server.executed).isEqualTo(GTIDS_TO_KEEP);
        assertThat(storeCalls).last().isEqualTo("db2:3306 is marked as restored");
    }

    @Test
    void retriesWhenSettingGtidPurgedFails() throws ServerException {
        server.setPurgedFailuresLeft = 4;
        assertThat(remove(ERRANT_GTIDS, this::admit, () -> {})).isEmpty();
        assertThat(server.executed).isEqualTo(GTIDS_TO_KEEP);
    }

    @Test
    void readsTheServerInsteadOfSettingGtidPurgedTwice() throws ServerException {
        server.losesReplies = true;

        assertThat(remove(ERRANT_GTIDS, this::admit, () -> {})).isEmpty();

        assertThat(server.setPurgedCount).isOne();
    }

    @Test
    void doesNotRestoreIfGtidExecutedIsNotEmpty() throws ServerException {
        assertThat(restore(GTIDS_TO_KEEP)).get().asString().contains("gtid_executed is");
        assertThat(server.executed).isEqualTo(GTIDS_TO_KEEP.union(ERRANT_GTIDS));
    }

    @Test
    void doesNothingIfTheGtidsAreAlreadyRemoved() throws ServerException {
        assertThat(remove(GtidSet.parse(REPLICA_UUID + ":99"), this::admit, () -> {}))
                .isEmpty();
        assertThat(storeCalls).isEmpty();
    }

    /** A fake server that models only gtid_executed. */
    private static final class FakeHistory implements TransactionHistory.Writer {

        private GtidSet executed;
        private int setPurgedFailuresLeft;
        private int setPurgedCount;
        private boolean losesReplies;

        FakeHistory(GtidSet executed) {
            this.executed = executed;
        }

        ReplicationStatus status() {
            return new ReplicationStatus(List.of(), Optional.of(executed), true, true, false);
        }

        @Override
        public Optional<FailingTransaction> failingTransaction(String channel) {
            return Optional.empty();
        }

        @Override
        public Optional<MariaDbGtidSet> positionAt(BinlogCoordinates coordinates) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void setReplicaPosition(MariaDbGtidSet position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void continueSequenceNumbers() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void mergeBinlogPosition() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void advanceSequence(long domain) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void injectEmpty(Gtid gtid) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void skipNext(String channel) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void reset() {
            executed = GtidSet.parse("");
        }

        @Override
        public void setPurged(GtidSet set) throws ServerException {
            if (setPurgedFailuresLeft-- > 0) {
                ProbeFailure probeFailure = new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, "injected failure", false);
                throw new ServerException(probeFailure, 3546, new IllegalStateException("scripted"));
            }
            executed = set;
            setPurgedCount++;
            if (losesReplies) {
                throw new ServerException(
                        new ProbeFailure(ProbeFailure.Kind.REFUSED, "reset", false),
                        0,
                        new IllegalStateException("scripted"));
            }
        }
    }
}
