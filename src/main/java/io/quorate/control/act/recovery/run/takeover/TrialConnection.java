package io.quorate.control.act.recovery.run.takeover;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.Claims;
import io.quorate.control.act.operations.executor.ClaimGuard;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.ReplicationCompatibility;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPair;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.run.LoweredTimeouts;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationError;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last pre-flight check: whether the primary can log in to the target as a replica. It runs on the caller's thread.
 */
final class TrialConnection {
    private static final Logger LOG = LoggerFactory.getLogger(TrialConnection.class);

    private TrialConnection() {}

    /**
     * Whether to try the connection. The trial is skipped if the old primary runs an older version than the target
     * and the takeover does not start replication on it. Such a server connects only after its upgrade, and may lack
     * the authentication plugin until then.
     */
    static boolean isApplicable(TakeoverPlan plan) {
        return plan.request().startsOldPrimary()
                || !ReplicationCompatibility.isOlder(
                        plan.pair().oldPrimary(),
                        plan.pair().target().instance().orElseThrow());
    }

    /**
     * Returns a refusal if the primary cannot connect to the target. Empty if it can, and also if no trial is possible
     * because the credentials are unknown or the server allows no further channel.
     */
    static Optional<PlanningResult.Refusal> refusal(
            TakeoverPair pair, ServerConnections servers, RecoveryServices services) {
        if (!pair.oldPrimary().channels().isEmpty()
                || !pair.target().instance().orElseThrow().replicationCredentialsAvailable()) {
            return Optional.empty();
        }
        InstanceKey primary = pair.primary().key();
        InstanceKey target = pair.target().key();
        ChannelSettings settings = servers.to(target).channelSettings();
        try (ServerWriters writers = services.writers(
                WriteClaim.Kind.REPAIR,
                ChannelSettings.TRIAL_CHANNEL,
                LeaderLease.acquire(services.log()),
                ClaimGuard.unlessRecovering(services.log(), primary))) {
            Optional<ReplicationCredentials> credentials =
                    settings.readCredentials(pair.targetChannel().name());
            if (credentials.isEmpty()) {
                return Optional.empty();
            }
            Map<ChannelOption, String> options =
                    settings.readOptions(pair.targetChannel().name());
            ServerWriter server = writers.to(primary);
            Optional<Optional<ReplicationError>> trial = new LoweredTimeouts(services.log(), services.tasks())
                    .runIfTimeoutSaved(
                            server,
                            () -> services.log().leadership().isLeader()
                                            && Claims.recoveryOn(services.state(), primary)
                                                    .isEmpty()
                                    ? tryAccounts(server, target, credentials.get(), settings, options)
                                    : Optional.empty());
            if (trial.isEmpty()) {
                return Optional.of(new PlanningResult.Refusal(
                        RefusalCode.NOT_LEADER,
                        "the takeover cannot be checked, because this node could not commit to the log",
                        "check that a majority of the nodes is up, then retry"));
            }
            return trial.get()
                    .map(
                            error -> new PlanningResult.Refusal(
                                    RefusalCode.WRONG_STATE,
                                    primary + " cannot connect to " + target + " as a replica: "
                                            + (error.number() == 0 ? error.message() : "error " + error),
                                    "check the replication account's password, host and grants, the TLS files and the firewall"));
        } catch (ServerException e) {
            if (e.errorNumber() == 0 || e.isChangeUnconfirmed()) {
                return Optional.of(TakeoverPreflight.uncheckable(e));
            }
            LOG.warn("Could not test the replication connection from {} to {}: {}", primary, target, e.getMessage());
            return Optional.empty();
        }
    }

    /** A replica that is denied tries the configured accounts, so the trial does too. */
    private static Optional<ReplicationError> tryAccounts(
            ServerWriter server,
            InstanceKey target,
            ReplicationCredentials first,
            ChannelSettings settings,
            Map<ChannelOption, String> options)
            throws ServerException {
        Optional<ReplicationError> failure = server.tryConnecting(target, first, options);
        if (failure.filter(ReplicationError::isAccessDenied).isPresent()) {
            for (ReplicationCredentials account : settings.readConfiguredCredentials()) {
                if (failure.filter(ReplicationError::isAccessDenied).isPresent() && !account.equals(first)) {
                    failure = server.tryConnecting(target, account, options);
                }
            }
        }
        return failure;
    }
}
