package io.quorate.control.act.jobs.plan.rolling;

import io.quorate.control.act.jobs.plan.SpareServerCheck.Risk;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.JobStep.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The steps of a rolling restart. Their types are stored in the replicated log, so they must not change. */
public final class RollingSteps {

    /** Drains a replica, and restarts it. */
    public static final String RESTART = "restart";

    /** Lets a restarted replica catch up, and returns it to the proxies. */
    public static final String RETURN = "return";

    public static final String WARM_UP = "warm-up";

    /** A takeover by a server of a later release series. The old primary does not replicate until its upgrade. */
    public static final String TAKEOVER_BY_NEWER = "takeover-by-newer";

    private RollingSteps() {}

    static List<JobStep> restart(InstanceKey server, Optional<TargetVersion> version, Set<Risk> risks) {
        Map<String, String> accepted = risks.stream().collect(Collectors.toMap(risk -> risk.argument, risk -> "true"));
        String action = version.map(target -> "upgrade it to " + target).orElse("restart it");
        return List.of(
                JobStep.of(RESTART, server, Effect.TAKES_SERVER_OUT, accepted, "drain " + server + " and " + action),
                JobStep.of(
                        RETURN,
                        server,
                        Effect.RETURNS_SERVER,
                        Map.of(),
                        "let " + server + " catch up, and return it to service"));
    }

    static JobStep warmUp(InstanceKey server) {
        return JobStep.of(WARM_UP, server, Effect.NONE, Map.of(), "let the buffer pool of " + server + " warm up");
    }

    static JobStep takeoverByNewer(InstanceKey from, InstanceKey to) {
        return JobStep.of(
                TAKEOVER_BY_NEWER,
                to,
                Effect.PROMOTES_SERVER,
                Map.of(),
                to + " takes over from " + from + ", which does not replicate until it is upgraded");
    }

    /** The server's replicas and theirs, each after its own replicas, followed by the server. */
    public static List<Member> withReplicas(Topology topology, Member server) {
        List<Member> servers = new ArrayList<>();
        if (!server.isCoPrimary()) {
            topology.replicasOf(server.key()).forEach(replica -> servers.addAll(withReplicas(topology, replica)));
        }
        servers.add(server);
        return servers;
    }
}
