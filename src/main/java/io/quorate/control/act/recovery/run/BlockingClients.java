package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.text.Plurals;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.LockWait;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Names the clients and tables that keep a cluster without writes, and disconnects the clients if the policy allows that. Not thread-safe. */
public final class BlockingClients {

    /** How long a client may hold up a failover. Most queries and the locks of a hot backup end sooner. */
    public static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

    public static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    /**
     * The right to disconnect a replica's clients.
     *
     * @param isAllowed {@code DisconnectBlockingClients}
     * @param guard checked just before the disconnect
     */
    public record Permission(boolean isAllowed, WriteClaim claim, StepGuard guard) {}

    private final ServerGateways gateways;
    private final Consumer<String> timeline;
    private final Set<String> recordedMessages = new HashSet<>();

    public BlockingClients(ServerGateways gateways, Consumer<String> timeline) {
        this.gateways = gateways;
        this.timeline = timeline;
    }

    /** To be called, from any thread, for a replica that writes have awaited for {@link #GRACE_PERIOD}. */
    public void release(InstanceKey replica, Blockage blockage, Permission permission) {
        if (blockage == Blockage.LONG_TRANSACTION) {
            nameTablesWithoutKey(replica);
        }
        // A pending stop hides that the applier waits for a lock.
        Optional<LockWait> wait = blockage == Blockage.APPLIER_WAITING || blockage == Blockage.STOP_PENDING
                ? readLockWait(replica)
                : Optional.empty();
        // An idle table lock delays nothing.
        if (wait.isEmpty() && (!blockage.isLock() || blockage == Blockage.TABLE_LOCK)) {
            return;
        }
        recordOnce("the failover waits for a client of " + replica + ": "
                + wait.map(LockWait::describeHolders).orElse(blockage.describe())
                + (permission.isAllowed() ? "" : "; end that session with KILL"));
        if (permission.isAllowed() && permission.guard().allows()) {
            disconnect(replica, permission);
        }
    }

    private void nameTablesWithoutKey(InstanceKey replica) {
        try (ServerGateway server = gateways.withTimeout(replica, CALL_TIMEOUT)) {
            for (String table : server.schemas().busyTablesWithoutKey()) {
                recordOnce(replica + " is applying a long transaction, and is using the table " + table
                        + ", which has no key. Searching such a table for the changed rows can take minutes");
            }
        } catch (ServerException unreachable) {
            // The next check asks again.
        }
    }

    /** Ends every client, because MariaDB does not name a lock's holder, and the next reader may be queued for the lock. */
    private void disconnect(InstanceKey replica, Permission permission) {
        try (ServerWriter server = gateways.forChanges(replica, permission.claim(), CALL_TIMEOUT)) {
            server.admit();
            if (permission.guard().allows()) {
                recordOnce(replica + ": disconnected "
                        + Plurals.of(server.clients().disconnect(), "client"));
            }
        } catch (ServerException e) {
            recordOnce(replica + ": failed to disconnect its clients: " + e.getMessage());
        }
    }

    private void recordOnce(String message) {
        if (recordedMessages.add(message)) {
            timeline.accept(message);
        }
    }

    /** Has its own connection, because a wait may occupy the recovery's. */
    private Optional<LockWait> readLockWait(InstanceKey replica) {
        try (ServerGateway server = gateways.withTimeout(replica, CALL_TIMEOUT)) {
            return server.clients().findApplierLockWait();
        } catch (ServerException unreachable) {
            return Optional.empty();
        }
    }
}
