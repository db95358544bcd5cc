package io.quorate.config.keys;

import io.quorate.model.DurabilityPolicy;

/** Keys for the semi-sync settings that Quorate maintains. */
public final class DurabilityKeys {

    static final Area AREA = new Area("Durability");

    public static final Key<String> DURABILITY = AREA.choice(
                    "Durability", "unmanaged", "unmanaged", "async", "lossless", "lossless-cross-dc")
            .from(Origin.QUORATE)
            .perCluster("durability")
            .doc("How Quorate [manages semi-sync](durability.md). With `\"unmanaged\"`, the operator sets it up."
                    + " With `\"async\"`, Quorate keeps it off. With `\"lossless\"`, every commit waits for a"
                    + " replica, and the other defaults turn on all the automation that is provably safe. With"
                    + " `\"lossless-cross-dc\"`, that replica is in another data center. Any value"
                    + " but `\"unmanaged\"` overrides `EnforceExactSemiSyncReplicas` and"
                    + " `RecoverLockedSemiSyncMaster`.");

    public static final Key<Integer> ACKNOWLEDGEMENTS = AREA.nonNegativeInteger("DurabilityAcknowledgements", 1)
            .between(1, 32)
            .from(Origin.QUORATE)
            .perCluster("acknowledgements")
            .doc("How many replicas must receive each commit of a lossless cluster. MariaDB supports only 1.");

    public static final Key<String> ON_TOO_FEW_REPLICAS = AREA.choice(
                    "DurabilityOnTooFewReplicas", "block", "block", "continue")
            .from(Origin.QUORATE)
            .perCluster("onTooFewReplicas")
            .doc("What happens when too few replicas of a lossless cluster can acknowledge. With `\"block\"`,"
                    + " commits wait. With `\"continue\"`, Quorate lets commits succeed with fewer"
                    + " acknowledgements, or none. Both raise a critical finding.");

    public static final Key<Boolean> PREFER_REMOTE = AREA.flag("DurabilityPreferRemote", true)
            .from(Origin.QUORATE)
            .perCluster("preferRemote")
            .doc("Make the commits of a lossless cluster wait for a replica in another data center, as long as a sound"
                    + " one is known. The loss of the primary's data center then needs no operator. Each commit takes"
                    + " one round trip to that replica.");

    public static final Key<Integer> FAILOVERS_PER_HOUR = AREA.nonNegativeInteger("DurabilityFailoversPerHour", 3)
            .from(Origin.QUORATE)
            .perCluster("failoversPerHour")
            .doc("End the block period of a failover once the cluster is whole and lossless again, unless the cluster"
                    + " has had this many failovers in the last hour. 0 = the block period always lasts.");

    private DurabilityKeys() {}

    public static boolean isLossless(Values values) {
        return DurabilityPolicy.Mode.of(values.get(DURABILITY)).isLossless();
    }

    public static DurabilityPolicy policyIn(Values values) {
        DurabilityPolicy.Mode mode = DurabilityPolicy.Mode.of(values.get(DURABILITY));
        return new DurabilityPolicy(
                mode,
                values.get(ACKNOWLEDGEMENTS),
                values.get(ON_TOO_FEW_REPLICAS).equalsIgnoreCase("block"),
                mode.isLossless() && values.get(PREFER_REMOTE),
                mode.isLossless() ? values.get(FAILOVERS_PER_HOUR) : 0);
    }
}
