package io.quorate.control.observe.readmodel;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects the transactions that exist only on a replica or on a former primary. */
public final class ErrantServers {

    private ErrantServers() {}

    /**
     * The errant transactions of the cluster's servers and of its left-behind servers. Servers without any are omitted.
     */
    public static Map<InstanceKey, GtidSet> of(FleetView view, ClusterView cluster, List<Member> leftBehind) {
        Map<InstanceKey, GtidSet> errant = new TreeMap<>();
        for (Member member : cluster.topology().members()) {
            member.instance()
                    .flatMap(instance -> instance.gtid().errant())
                    .filter(gtids -> !gtids.isEmpty())
                    .ifPresent(gtids -> errant.put(member.key(), gtids));
        }
        if (leftBehind.stream().anyMatch(Member::isLastCheckValid)) {
            QuarantinedServer.of(view).stream()
                    .filter(server ->
                            leftBehind.stream().anyMatch(member -> member.key().equals(server.key())))
                    .forEach(server -> errant.put(server.key(), server.errantGtids()));
        }
        return errant;
    }

    public static boolean isCountExact(GtidSet errant) {
        return errant.fold(mysql -> true, mariaDb -> false);
    }
}
