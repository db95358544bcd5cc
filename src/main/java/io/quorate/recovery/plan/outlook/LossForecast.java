package io.quorate.recovery.plan.outlook;

import io.quorate.model.ApplierSettings;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.recovery.plan.RestartedReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The bound on what a failover would lose, as a code and in words. */
record LossForecast(MaxLoss bound, String sentence) {

    static LossForecast of(Outlooks.Scene scene, Outlook primary) {
        Topology topology = scene.topology();
        Acknowledgements acknowledgements = Acknowledgements.of(topology);
        SemiSync source = acknowledgements.primary();
        Succession succession = primary.succession();
        List<InstanceKey> nonDonors = succession.inFlight().nonDonors();
        List<Instance> acknowledging = acknowledging(topology, primary);
        List<String> doubts = new ArrayList<>();
        List<Instance> usable = usable(scene, primary, acknowledging, doubts);
        // Replicas with one server_id displace each other on the source.
        long count = usable.stream().map(Instance::serverId).distinct().count();
        List<String> bypasses = bypasses(topology, primary, acknowledging);
        boolean isCovered = source.sourceClients() - count < source.waitForReplicas()
                && succession.losses().isEmpty();
        if (acknowledgements.isWaiting() && isCovered && bypasses.isEmpty()) {
            return new LossForecast(
                    acknowledgements.mayFallBack() ? MaxLoss.SEMI_SYNC_FALLBACK : MaxLoss.NONE,
                    acknowledgements.risk() + restartCondition(usable));
        }
        List<String> parts = new ArrayList<>();
        if (!acknowledgements.isWaiting()) {
            parts.add(acknowledgements.risk());
        } else if (!isCovered) {
            parts.add("transactions that no reachable replica has received: only " + count + " of "
                    + source.sourceClients() + " semi-sync clients are reachable replicas that can pass transactions on"
                    + (doubts.isEmpty() ? "" : " (" + String.join("; ", doubts) + ")"));
        }
        parts.addAll(bypasses);
        parts.addAll(succession.losses());
        if (!nonDonors.isEmpty()) {
            parts.add("also transactions that only " + Warnings.names(nonDonors) + " received");
        }
        boolean areAllDonors = succession.losses().isEmpty() && nonDonors.isEmpty();
        return new LossForecast(
                areAllDonors ? MaxLoss.UNRECEIVED : MaxLoss.UNRECEIVED_BY_DONORS, String.join("; ", parts));
    }

    private static List<Instance> acknowledging(Topology topology, Outlook primary) {
        return topology.replicasOf(primary.server()).stream()
                .filter(Member::isLastCheckValid)
                .flatMap(replica -> replica.instance().stream())
                .filter(replica -> replica.semiSync().replicaActive())
                .filter(replica -> replica.channel()
                        .filter(channel ->
                                !primary.isSupposed() || channel.ioThread().isRunning())
                        .isPresent())
                .toList();
    }

    /** The replicas whose acknowledgement means that the successor gets the commit. Explains the others in doubts. */
    private static List<Instance> usable(
            Outlooks.Scene scene, Outlook primary, List<Instance> acknowledging, List<String> doubts) {
        List<InstanceKey> restarted =
                RestartedReplicas.of(scene.topology(), primary.server()).keys();
        List<Instance> usable = new ArrayList<>();
        for (Instance replica : acknowledging) {
            InstanceKey key = replica.key();
            if (restarted.contains(key)) {
                doubts.add(key + " restarted after the primary's last probe and may have lost its relay logs");
            } else if (replica.usesMariaDbGtid() && !isApplying(replica)) {
                doubts.add(key + " discards its relay logs when its stopped SQL thread is started in a failover");
            } else if (ReplicaHealth.stalled(key, scene.diagnoses()).isPresent()) {
                doubts.add(key + " does not apply what it acknowledges");
            } else if (!primary.succession().inFlight().nonDonors().contains(key)) {
                usable.add(replica);
            }
        }
        return usable;
    }

    private static boolean isApplying(Instance replica) {
        return replica.channel()
                .map(ReplicationChannel::sqlThread)
                .filter(thread -> thread.isRunning())
                .isPresent();
    }

    /** Changes that can be missing on the successor however many replicas acknowledge each commit. */
    private static List<String> bypasses(Topology topology, Outlook primary, List<Instance> acknowledging) {
        List<String> found = new ArrayList<>();
        topology.member(primary.server()).flatMap(Member::instance).ifPresent(server -> {
            if (!server.binaryLog().isEnabled()) {
                found.add("all changes, because " + server.key() + " has no binary log");
            } else if (!server.binaryLog().filter().isEmpty()) {
                found.add("changes that " + server.key() + " leaves out of its binary log ("
                        + server.binaryLog().filter() + ")");
            } else if (server.binaryLog().coordinates().isEmpty()) {
                found.add("changes that a binary log filter may leave out, because " + server.key()
                        + " did not report its binary log status");
            }
        });
        Optional<Instance> successor =
                primary.succession().successor().flatMap(topology::member).flatMap(Member::instance);
        Stream.concat(successor.stream(), acknowledging.stream())
                .flatMap(replica -> ApplierSettings.skipping(replica)
                        .map(setting -> "changes that the applier of " + replica.key() + " skips (" + setting + ")")
                        .stream())
                .distinct()
                .forEach(found::add);
        return found;
    }

    private static String restartCondition(List<Instance> usable) {
        String discarding = usable.stream()
                .flatMap(replica -> ApplierSettings.discardingRelayLogs(replica).stream())
                .distinct()
                .collect(Collectors.joining(", "));
        return discarding.isEmpty()
                ? ""
                : ", provided that a replica that acknowledged a commit does not restart before it has applied it ("
                        + discarding + " discards relay logs)";
    }
}
