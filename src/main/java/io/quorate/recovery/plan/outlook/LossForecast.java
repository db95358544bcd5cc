package io.quorate.recovery.plan.outlook;

import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;

/** The bound on what a failover would lose, as a code and in words. */
record LossForecast(MaxLoss bound, String sentence) {

    static LossForecast of(Topology topology, Outlook primary) {
        Acknowledgements acknowledgements = Acknowledgements.of(topology);
        SemiSync source = acknowledgements.primary();
        Succession succession = primary.succession();
        List<InstanceKey> nonDonors = succession.inFlight().nonDonors();
        long usable = topology.replicasOf(primary.server()).stream()
                .filter(replica -> replica.isLastCheckValid() && !nonDonors.contains(replica.key()))
                .flatMap(replica -> replica.instance().stream())
                .filter(replica -> replica.semiSync().replicaActive())
                .flatMap(replica -> replica.channel().stream())
                .filter(channel -> !primary.isSupposed() || channel.ioThread().isRunning())
                .count();
        boolean isCovered = source.sourceClients() - usable < source.waitForReplicas()
                && succession.losses().isEmpty();
        if (acknowledgements.isWaiting() && isCovered) {
            return new LossForecast(
                    acknowledgements.mayFallBack() ? MaxLoss.SEMI_SYNC_FALLBACK : MaxLoss.NONE,
                    acknowledgements.risk());
        }
        String unreceived = acknowledgements.isWaiting()
                ? "transactions that no reachable replica has received: only " + usable + " of "
                        + source.sourceClients()
                        + " semi-sync clients are reachable replicas that can pass transactions on"
                : acknowledgements.risk();
        List<String> more = new ArrayList<>(succession.losses());
        if (!nonDonors.isEmpty()) {
            more.add("also transactions that only " + Warnings.names(nonDonors) + " received");
        }
        return more.isEmpty()
                ? new LossForecast(MaxLoss.UNRECEIVED, unreceived)
                : new LossForecast(MaxLoss.UNRECEIVED_BY_DONORS, unreceived + "; " + String.join("; ", more));
    }
}
