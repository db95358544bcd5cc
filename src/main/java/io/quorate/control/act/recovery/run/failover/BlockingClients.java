package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.text.Plurals;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.LockWait;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Names the clients and tables that keep a failover waiting, and disconnects the clients if the policy allows that. Not thread-safe. */
final class BlockingClients {

    /** How long a client may hold up a failover. Most queries and the locks of a hot backup end sooner. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    private final RecoveryContext context;
    private final Set<String> recordedMessages = new HashSet<>();

    BlockingClients(RecoveryContext context) {
        this.context = context;
    }

    /** To be called, from any thread, for a replica that the failover has awaited for {@link #GRACE_PERIOD}. */
    void release(InstanceKey replica, Blockage blockage) {
        if (blockage == Blockage.LONG_TRANSACTION) {
            nameTablesWithoutKey(replica);
        }
        Optional<LockWait> wait = blockage == Blockage.APPLIER_WAITING ? readLockWait(replica) : Optional.empty();
        // An idle table lock delays nothing.
        if (wait.isEmpty() && (!blockage.isLock() || blockage == Blockage.TABLE_LOCK)) {
            return;
        }
        boolean disconnects = context.policy().promotion().disconnectsBlockers();
        recordOnce("the failover waits for a client of " + replica + ": "
                + wait.map(LockWait::describeHolders).orElse(blockage.describe())
                + (disconnects ? "" : "; end that session with KILL"));
        if (disconnects && !context.mustStop()) {
            disconnect(replica);
        }
    }

    private void nameTablesWithoutKey(InstanceKey replica) {
        try (ServerGateway server = context.gateways().withTimeout(replica, CALL_TIMEOUT)) {
            for (String table : server.schemas().busyTablesWithoutKey()) {
                recordOnce(replica + " is applying a long transaction, and is using the table " + table
                        + ", which has no key. Searching such a table for the changed rows can take minutes");
            }
        } catch (ServerException unreachable) {
            // The next check asks again.
        }
    }

    /** Ends every client, because MariaDB does not name a lock's holder, and the next reader may be queued for the lock. */
    private void disconnect(InstanceKey replica) {
        try (ServerWriter server = context.openWriter(replica, CALL_TIMEOUT)) {
            server.admit();
            if (context.guard().rejectionReason().isEmpty()) {
                recordOnce(replica + ": disconnected "
                        + Plurals.of(server.clients().disconnect(), "client"));
            }
        } catch (ServerException e) {
            recordOnce(replica + ": failed to disconnect its clients: " + e.getMessage());
        }
    }

    private void recordOnce(String message) {
        if (recordedMessages.add(message)) {
            context.record(message);
        }
    }

    /** Has its own connection, because a wait may occupy the recovery's. */
    private Optional<LockWait> readLockWait(InstanceKey replica) {
        try (ServerGateway server = context.gateways().withTimeout(replica, CALL_TIMEOUT)) {
            return server.clients().findApplierLockWait();
        } catch (ServerException unreachable) {
            return Optional.empty();
        }
    }
}
