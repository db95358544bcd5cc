package io.quorate.operations.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.mysql.FailingTransaction;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.TransactionHistory;
import io.quorate.mysql.sql.ServerException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** {@code gtid_executed} is replaced, and can be restored after a failure at any point. */
class HistoryResetTest {

    private static final InstanceKey KEY = new InstanceKey("db2", 3306);
    private static final String SOURCE = "00000000-0000-0000-0000-000000000001";
    private static final String OWN = "00000000-0000-0000-0000-000000000002";
    private static final GtidSet ERRANT = GtidSet.parse(OWN + ":1-3");
    private static final GtidSet KEPT = GtidSet.parse(SOURCE + ":1-10");

    private final FakeHistory server = new FakeHistory(KEPT.union(ERRANT));
    private final List<String> stored = new ArrayList<>();
    private Optional<String> storeFailure = Optional.empty();

    private HistoryReset reset() {
        return new HistoryReset(KEY, server::status, server, new ManualTasks(), new StepStateStore() {
            @Override
            public Optional<String> storeGtidsToRestore(InstanceKey key, GtidSet kept) {
                stored.add(key + " keeps " + kept.toLine() + " of " + server.executed.toLine());
                return storeFailure;
            }

            @Override
            public void gtidsRestored(InstanceKey key) {
                stored.add(key + " is finished");
            }
        });
    }

    @Test
    void storesTheNewSetBeforeTheReset() throws ServerException {
        assertThat(reset().remove(ERRANT)).isEmpty();
        assertThat(server.executed).isEqualTo(KEPT);
        assertThat(stored)
                .containsExactly(
                        "db2:3306 keeps " + KEPT.toLine() + " of "
                                + KEPT.union(ERRANT).toLine(),
                        "db2:3306 is finished");
    }

    @Test
    void doesNotResetIfTheSetCannotBeStored() throws ServerException {
        storeFailure = Optional.of("no majority");
        assertThat(reset().remove(ERRANT)).get().asString().contains("no majority");
        assertThat(server.executed).isEqualTo(KEPT.union(ERRANT));
    }

    @Test
    void aFailureNamesTheSetToRestore() throws ServerException {
        server.failingPurges = 99;
        assertThat(reset().remove(ERRANT))
                .get()
                .asString()
                .contains("SET GLOBAL gtid_purged = '" + KEPT.toLine() + "'");
        assertThat(server.executed.isEmpty()).isTrue();
        assertThat(stored).hasSize(1);
        server.failingPurges = 0;
        assertThat(reset().restore(KEPT)).isEmpty();
        assertThat(server.executed).isEqualTo(KEPT);
        assertThat(stored).last().isEqualTo("db2:3306 is finished");
    }

    @Test
    void triesAFewTimes() throws ServerException {
        server.failingPurges = 4;
        assertThat(reset().remove(ERRANT)).isEmpty();
        assertThat(server.executed).isEqualTo(KEPT);
    }

    @Test
    void doesNotRestoreOverAnExistingSet() throws ServerException {
        assertThat(reset().restore(KEPT)).get().asString().contains("gtid_executed is");
        assertThat(server.executed).isEqualTo(KEPT.union(ERRANT));
    }

    @Test
    void doesNothingIfTheGtidsAreAlreadyRemoved() throws ServerException {
        assertThat(reset().remove(GtidSet.parse(OWN + ":99"))).isEmpty();
        assertThat(stored).isEmpty();
    }

    /** A fake server that models only gtid_executed. */
    private static final class FakeHistory implements TransactionHistory {

        private GtidSet executed;
        private int failingPurges;

        FakeHistory(GtidSet executed) {
            this.executed = executed;
        }

        ReplicationStatus status() {
            return new ReplicationStatus(List.of(), Optional.of(executed), true, true);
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
        public void continueNumbering() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void mergeBinlogPosition() {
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
            if (failingPurges-- > 0) {
                ProbeFailure why = new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, "not now", false);
                throw new ServerException(why, 3546, new IllegalStateException("scripted"));
            }
            executed = set;
        }
    }
}
