package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Conditions that impair a reachable server, as its probe reports them.
 *
 * @param refusesClients whether the server has recently refused connections because it reached its connection limit
 * @param applierWaitState the thread state of an applier that waits for a lock or for disk space; empty if no applier
 *     is waiting
 * @param heldLock a lock that a session holds on a replica; visible only in MySQL's performance schema
 * @param missingPrivileges the privileges that the topology account lacks; see {@link Privileges}
 * @param queryErrors the error of each probe statement that failed; a configured query is named by its configuration
 *     key
 * @param channelsWithoutAccount channels that would lose their replication account if stopped; see
 *     {@link Instance#losesAccountOnStop}
 * @param channelsNeverConnected channels that have not reached their source since the server started
 * @param commitStall present if a commit has waited for at least a second, or if writes keep failing
 * @param lockWait present if writers wait for a lock, even while other writes commit
 * @param stalePasswords present if a password is known to be stale
 * @param lacksRewindPrivileges false also if the grants were not read
 * @param lacksSyncingPrivilege whether the account may not relax syncing; false also if the grants were not read
 * @param replicaStall present if the server is a replica that makes no progress although its threads run
 * @param loginObstacles present if there is one
 */
public record ServerImpairments(
        boolean refusesClients,
        @JsonProperty("appliersWaitFor") String applierWaitState,
        Optional<Blockage> heldLock,
        List<String> missingPrivileges,
        @JsonProperty("unanswered") Map<String, String> queryErrors,
        List<String> channelsWithoutAccount,
        List<String> channelsNeverConnected,
        Optional<CommitStall> commitStall,
        Optional<LockWait> lockWait,
        Optional<StalePasswords> stalePasswords,
        boolean lacksRewindPrivileges,
        boolean lacksSyncingPrivilege,
        Optional<ReplicaStall> replicaStall,
        Optional<LoginObstacles> loginObstacles) {

    public static final ServerImpairments NONE = new ServerImpairments(false, "");

    public ServerImpairments {
        missingPrivileges = List.copyOf(missingPrivileges);
        channelsWithoutAccount = List.copyOf(channelsWithoutAccount);
        channelsNeverConnected = List.copyOf(channelsNeverConnected);
        queryErrors = queryErrors.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(queryErrors));
    }

    /** Creates a value without stale passwords, and with the privileges of a rewind. */
    public ServerImpairments(
            boolean refusesClients,
            String applierWaitState,
            Optional<Blockage> heldLock,
            List<String> missingPrivileges,
            Map<String, String> queryErrors,
            List<String> channelsWithoutAccount,
            List<String> channelsNeverConnected,
            Optional<CommitStall> commitStall,
            Optional<LockWait> lockWait) {
        this(
                refusesClients,
                applierWaitState,
                heldLock,
                missingPrivileges,
                queryErrors,
                channelsWithoutAccount,
                channelsNeverConnected,
                commitStall,
                lockWait,
                Optional.empty(),
                /* lacksRewindPrivileges= */ false,
                /* lacksSyncingPrivilege= */ false,
                Optional.empty(),
                Optional.empty());
    }

    /** Creates a value without missing privileges, failed statements or channel problems. */
    public ServerImpairments(boolean refusesClients, String applierWaitState, Optional<Blockage> heldLock) {
        this(
                refusesClients,
                applierWaitState,
                heldLock,
                List.of(),
                Map.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    /** Creates a value for a server on which no session holds a lock. */
    public ServerImpairments(boolean refusesClients, String applierWaitState) {
        this(refusesClients, applierWaitState, Optional.empty());
    }

    /** Returns the condition that would delay the promotion of this replica; empty if there is none. */
    public Optional<Blockage> blockage() {
        return applierWaitState.isEmpty() ? heldLock : Optional.of(Blockage.APPLIER_WAITING);
    }

    public ServerImpairments withQueryErrors(Map<String, String> errors) {
        return copy(errors, replicaStall, loginObstacles);
    }

    public ServerImpairments withReplicaStall(Optional<ReplicaStall> stall) {
        return copy(queryErrors, stall, loginObstacles);
    }

    public ServerImpairments withLoginObstacles(LoginObstacles obstacles) {
        return copy(queryErrors, replicaStall, Optional.of(obstacles));
    }

    private ServerImpairments copy(
            Map<String, String> errors, Optional<ReplicaStall> stall, Optional<LoginObstacles> obstacles) {
        return new ServerImpairments(
                refusesClients,
                applierWaitState,
                heldLock,
                missingPrivileges,
                errors,
                channelsWithoutAccount,
                channelsNeverConnected,
                commitStall,
                lockWait,
                stalePasswords,
                lacksRewindPrivileges,
                lacksSyncingPrivilege,
                stall,
                obstacles);
    }
}
