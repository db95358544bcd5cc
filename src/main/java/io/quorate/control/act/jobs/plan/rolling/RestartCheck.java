package io.quorate.control.act.jobs.plan.rolling;

import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.operations.plan.ReplicationCompatibility;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides whether a job may restart a server. The preview asks, and the job asks again before the restart. */
public record RestartCheck(RollingOptions options, ClusterSnapshot cluster) {

    /** The obstacles that hold until the restart. Those of the primary forbid the restart of any server. */
    public List<String> ofServer(Member member) {
        InstanceKey key = member.key();
        List<String> obstacles = new ArrayList<>();
        for (ServerVerdict.Reason reason :
                ServerVerdict.of(member, cluster.topology(), cluster.now()).obstacles(Use.RESTART)) {
            String remedy = reason.condition().remedy();
            obstacles.add(key + " may not be restarted: " + reason.text() + "; "
                    + (remedy.isEmpty() ? "restart it by hand" : remedy));
        }
        member.instance()
                .ifPresent(server -> options.version()
                        .filter(version -> version.isOlderThan(server.version()))
                        .ifPresent(version -> obstacles.add(key + " runs " + server.version() + ", which is newer than "
                                + version + "; the job does not downgrade servers")));
        return obstacles;
    }

    /** The obstacles of a server that the job has not taken out of service yet. */
    List<String> ofServerInService(Member member) {
        InstanceKey key = member.key();
        List<String> obstacles = ofServer(member);
        if (member.hasOwnDowntimeAt(cluster.now())) {
            return List.of(key + " is in downtime"
                    + (options.version().isEmpty()
                            ? "; end the downtime"
                            : ", and would be older than its source; end the downtime, or upgrade it by hand"));
        }
        if (member.isLastCheckValid() && member.isReplica() && !member.isReplicating() && !isOlderThanSource(member)) {
            obstacles.add(key + " does not replicate, and a restart would start its replication; run start-replica"
                    + (options.version().isEmpty() ? ", or begin a downtime so that a new job skips the server" : ""));
        }
        return obstacles;
    }

    /** True of the old primary of an upgrade after its takeover. */
    private boolean isOlderThanSource(Member member) {
        Optional<Instance> source = cluster.topology().sourceOf(member.key()).flatMap(Member::instance);
        return options.version().isPresent()
                && source.isPresent()
                && member.instance()
                        .filter(server -> ReplicationCompatibility.isOlder(server, source.get()))
                        .isPresent();
    }
}
