package io.quorate.settings;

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
                    + " replica. With `\"lossless-cross-dc\"`, that replica is in another data center. Any value"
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

    private DurabilityKeys() {}

    public static DurabilityPolicy policyIn(Values values) {
        return new DurabilityPolicy(
                DurabilityPolicy.Mode.of(values.get(DURABILITY)),
                values.get(ACKNOWLEDGEMENTS),
                values.get(ON_TOO_FEW_REPLICAS).equalsIgnoreCase("block"));
    }
}
