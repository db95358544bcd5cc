package io.quorate.adapters.hooks;

import io.quorate.adapters.hooks.HookContext.Failure;
import io.quorate.adapters.hooks.HookContext.ReplicationCluster;
import io.quorate.adapters.hooks.HookContext.Role;
import io.quorate.adapters.hooks.HookContext.Successor;
import io.quorate.config.hooks.HookPoint;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;

/**
 * A made-up event for testing hooks, in which a primary fails and a replica takes over. Hooks can recognize it
 * because the {@code {command}} placeholder has the value {@link #COMMAND}.
 *
 * @param alias the cluster alias
 * @param node the node that would run the hooks
 */
public record SampleEvent(InstanceKey failedServer, InstanceKey successor, String alias, String node) {

    /** The value of the {@code {command}} placeholder in a sample event. */
    public static final String COMMAND = "hooks-test";

    private static final String UID = "hooks-test";

    /** Uses host names under {@code .invalid}, which never resolve. */
    public static final SampleEvent DEFAULT = new SampleEvent(
            new InstanceKey("failed.sample.invalid", 3306),
            new InstanceKey("successor.sample.invalid", 3306),
            "sample",
            "localhost");

    public HookValues values(HookPoint point) {
        if (point == HookPoint.COPY) {
            // Never the servers that the user named, because this hook erases its target.
            return new DataCopy(UID, DEFAULT.failedServer(), DEFAULT.successor(), 0, 0, "");
        }
        if (point == HookPoint.RESTART) {
            // Never a server that the user named, because this hook stops its target.
            return new ServerRestart(UID, DEFAULT.failedServer(), "");
        }
        if (point.isRoleSwap()) {
            return new RoleSwap(UID, successor, failedServer);
        }
        boolean isIntermediate = point == HookPoint.POST_INTERMEDIATE_FAILOVER;
        Failure failure = new Failure(
                isIntermediate ? "DeadIntermediateMaster" : "DeadMaster",
                "sample event for testing hooks; no server has failed",
                failedServer,
                isIntermediate ? Role.INTERMEDIATE_SOURCE : Role.PRIMARY,
                !isIntermediate,
                false,
                1,
                List.of(successor),
                false);
        ReplicationCluster cluster = new ReplicationCluster(failedServer.toString(), alias, "", true, true);
        HookContext context = HookContext.of(failure, cluster, node, UID).withCommand(COMMAND);
        return hasSuccessor(point)
                ? context.withSuccessor(new Successor(successor, "", Optional.of("binlog.000001:4")))
                : context;
    }

    private static boolean hasSuccessor(HookPoint point) {
        return switch (point) {
            case ON_FAILURE_DETECTION, PRE_FAILOVER, POST_UNSUCCESSFUL_FAILOVER, COPY, RESTART -> false;
            case PRE_GRACEFUL_TAKEOVER,
                    FENCING,
                    POST_TAKE_PRIMARY,
                    POST_PRIMARY_FAILOVER,
                    POST_INTERMEDIATE_FAILOVER,
                    POST_FAILOVER,
                    POST_GRACEFUL_TAKEOVER -> true;
        };
    }
}
