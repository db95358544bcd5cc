package io.quorate.config.keys;

/** Keys for the automatic repair of replication. */
public final class RepairKeys {

    static final Area AREA = new Area("Replication repair");

    public static final Key<Boolean> REPAIR_REPLICATION = AREA.flag("RepairReplication", false)
            .ifLossless(true)
            .from(Origin.QUORATE)
            .perCluster("repairReplication")
            .doc("Restart replication threads that stopped on a connection error or a transient error, repoint"
                    + " replicas that follow a former primary, and keep replicas read-only. If false, these"
                    + " problems are only reported.");

    public static final Key<Integer> GRACE_SECONDS = AREA.nonNegativeInteger("RepairGraceSeconds", 30)
            .between(1, 86_400)
            .from(Origin.QUORATE)
            .perCluster("repairGraceSeconds")
            .doc("How long a replica's problem must last before `RepairReplication` repairs it. Further attempts"
                    + " are twice as far apart.");

    private RepairKeys() {}
}
