package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.FailingTransaction;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.Optional;

/** The transaction history of a fake server, whose binary log always agrees with its replication position. */
final class FakeHistory implements TransactionHistory.Writer {

    @Override
    public void continueSequenceNumbers() {}

    @Override
    public void mergeBinlogPosition() {}

    @Override
    public Optional<FailingTransaction> failingTransaction(String channel) {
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
        throw new UnsupportedOperationException();
    }

    @Override
    public void setPurged(GtidSet set) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<MariaDbGtidSet> positionAt(BinlogCoordinates coordinates) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setReplicaPosition(MariaDbGtidSet position) {
        throw new UnsupportedOperationException();
    }
}
