package io.quorate.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One cluster of a {@link Plan}. The primary of the cluster {@code a} is {@code a1}.
 *
 * @param indirectReplicas the number of replicas below the first direct replica
 * @param semiSyncTimeout the timeout of a semi-sync that is set up in the option files; empty for none
 * @param policy the cluster's own settings, by name
 * @param seed determines the details of the servers
 */
record ClusterPlan(
        String name,
        int directReplicas,
        int indirectReplicas,
        boolean hasDataCenters,
        Optional<Duration> semiSyncTimeout,
        SortedMap<String, String> policy,
        boolean hasProxy,
        List<Episode> episodes,
        long seed) {

    private static final int MAX_REPLICAS = 4;

    static ClusterPlan draw(Dice dice, String name, boolean isRecommended, Episode.Mix mix, long planSeed) {
        List<Episode> episodes = new ArrayList<>();
        for (int left = mix == Episode.Mix.LONG && dice.oneIn(2) ? 2 : 1; left > 0; left--) {
            if (planSeed >= Plan.FIRST_SEED_WITH_ENDED_WAITS && dice.oneIn(6)) {
                episodes.add(new Episode(Set.of(), Incident.ENDED_WAITS, dice.seed()));
            } else if (planSeed >= Plan.FIRST_SEED_WITH_REWINDS && dice.oneIn(6)) {
                episodes.add(new Episode(Set.of(), Incident.UNACKNOWLEDGED_COMMITS, dice.seed()));
            } else {
                episodes.add(Episode.draw(dice, mix));
            }
        }
        Incident first = episodes.get(0).incident();
        int directReplicas = dice.pick(List.of(1, 2, 2, 2, 2, 3, 3, 4));
        int indirectReplicas = 0;
        if (first == Incident.INTERMEDIATE_FAILURE || (!first.erases() && dice.oneIn(6))) {
            directReplicas = Math.min(directReplicas, MAX_REPLICAS - 1);
            indirectReplicas = dice.between(1, Math.min(2, MAX_REPLICAS - directReplicas));
        }
        SortedMap<String, String> policy =
                isRecommended && !dice.oneIn(3) ? new TreeMap<>() : PolicyChoices.draw(dice, name);
        episodes.forEach(episode -> policy.putAll(episode.incident().settings(dice)));
        if (isRecommended) {
            // Quorate sets up the sample's durability before the operator can declare another, and only async undoes
            // that.
            policy.replace("durability", "unmanaged", "async");
        }
        String durability = policy.getOrDefault("durability", isRecommended ? "lossless" : "unmanaged");
        Optional<Duration> semiSyncTimeout = Optional.empty();
        if (durability.equals("unmanaged") && !first.erases() && !dice.oneIn(3)) {
            semiSyncTimeout = Optional.of(dice.oneIn(3) ? Duration.ofSeconds(dice.between(1, 10)) : Duration.ofDays(1));
        }
        return new ClusterPlan(
                name,
                directReplicas,
                indirectReplicas,
                durability.equals("lossless-cross-dc") || first == Incident.ISOLATED_DATA_CENTER || dice.oneIn(4),
                semiSyncTimeout,
                policy,
                dice.oneIn(3),
                episodes,
                dice.seed());
    }

    /** Whether the cluster may get the setting {@code semiSync}, which needs servers with a semi-sync priority. */
    boolean mayAdjustSemiSync() {
        return policy.containsKey("semiSync")
                || episodes.stream().anyMatch(episode -> episode.circumstances().contains(Circumstance.APPLIED_POLICY));
    }
}
