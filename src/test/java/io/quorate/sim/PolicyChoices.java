package io.quorate.sim;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The values that a scenario may give to each setting of a cluster's policy. */
final class PolicyChoices {

    /** The settings that select something that the simulation does not have. */
    static final Set<String> LEFT_OUT = Set.of("hookSet", "credentialSet");

    /** One in {@code rarity} policies has the setting. In a value, {@code %} stands for the cluster's name. */
    record Choice(String setting, int rarity, List<String> values) {
        Choice(String setting, int rarity, String... values) {
            this(setting, rarity, List.of(values));
        }
    }

    private static final List<Choice> DRAWN = List.of(
            new Choice("durability", 2, "unmanaged", "async", "lossless", "lossless", "lossless", "lossless-cross-dc"),
            new Choice("acknowledgements", 6, "2"),
            new Choice("onTooFewReplicas", 2, "block", "block", "continue"),
            new Choice("onReturn", 2, "never", "attach", "attach", "attach", "rebuild", "rebuild"),
            new Choice("stallSeconds", 2, "3", "3", "3", "30"),
            new Choice("recoverPrimary", 25, "false"),
            new Choice("recoverIntermediate", 2, "true", "true", "false"),
            new Choice("recoveryBlockSeconds", 3, "1"),
            new Choice("openReadOnlyPrimary", 3, "true"),
            new Choice("repairReplication", 4, "true", "true", "false"),
            new Choice("repairGraceSeconds", 3, "3"),
            new Choice("recoverWritableReplicas", 6, "true"),
            new Choice("semiSync", 6, "enough", "exact"),
            new Choice("relayLogs", 10, "refuse", "wait-long"),
            new Choice("refuseKnownLoss", 8, "true"),
            new Choice("preventLastResort", 10, "true"),
            new Choice("sameDataCenter", 8, "true"),
            new Choice("sameRegion", 12, "true"),
            new Choice("neverPromote", 12, "%2", "%3"),
            new Choice("confirmationReplicas", 10, "2"),
            new Choice("confirmationAttempts", 12, "1", "4"),
            new Choice("confirmationSeconds", 12, "3"),
            new Choice("detectionBlockMinutes", 12, "0", "1"),
            new Choice("promotionLagLimitMinutes", 30, "1"),
            new Choice("replaceUnwritablePrimary", 10, "true"),
            new Choice("replaceRefusingPrimarySeconds", 10, "5"),
            new Choice("reconnectStuckReplicas", 8, "true"),
            new Choice("fenceIsolatedPrimary", 6, "true"),
            new Choice("allowFiltered", 12, "true"),
            new Choice("rebuildBandwidth", 12, "100"),
            new Choice("moveScheduledEvents", 12, "false"),
            new Choice("drillSchedule", 12, "daily 12:00 UTC"));

    /** These follow from the drawn settings and use none of the seed's numbers, so a new row keeps the mutants' seeds. */
    private static final List<Choice> DERIVED = List.of(
            new Choice("preferRemote", 3, "true", "false"),
            new Choice("failoversPerHour", 3, "0", "2"),
            new Choice("disconnectBlockers", 3, "true", "false"),
            new Choice("relaxSyncing", 3, "true", "false"));

    static final List<Choice> ALL =
            Stream.concat(DRAWN.stream(), DERIVED.stream()).toList();

    private PolicyChoices() {}

    static SortedMap<String, String> draw(Dice dice, String clusterName) {
        SortedMap<String, String> policy = draw(DRAWN, dice, clusterName);
        policy.putAll(draw(DERIVED, new Dice(new SplittableRandom(policy.hashCode())), clusterName));
        return policy;
    }

    private static SortedMap<String, String> draw(List<Choice> choices, Dice dice, String clusterName) {
        SortedMap<String, String> policy = new TreeMap<>();
        for (Choice choice : choices) {
            if (dice.oneIn(choice.rarity())) {
                policy.put(choice.setting(), dice.pick(choice.values()).replace("%", clusterName));
            }
        }
        return policy;
    }
}
