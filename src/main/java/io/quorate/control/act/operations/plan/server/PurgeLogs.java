package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Deletes a server's binary logs before the given file.
 *
 * @param file the oldest file to keep; if empty, only the current file is kept
 * @param isForced whether to purge even if replicas still need the logs or unknown clients are reading them
 */
public record PurgeLogs(InstanceKey key, Optional<String> file, boolean isForced) implements SingleServerOperation {

    @Override
    public String name() {
        return "purge-binary-logs";
    }

    @Override
    public String describe() {
        return "purge the binary logs of " + key + " before " + file.orElse("the current file");
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(namedServers())
                .alsoProbing(replicasIncludingDetached(knownTopology, key).stream()
                        .map(Member::key)
                        .toList());
    }

    /**
     * Returns the replicas of the source, including detached replicas, which will need the binary logs if they are
     * reattached.
     */
    private static List<Member> replicasIncludingDetached(Topology topology, InstanceKey source) {
        return topology.members().stream()
                .filter(member -> member.instance().stream()
                        .flatMap(instance -> instance.channels().stream())
                        .anyMatch(c -> c.source().reattached().equals(source)))
                .toList();
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReachable(key)
                .then(BinaryLogChecks::requireBinaryLog)
                .check(instance -> BinaryLogChecks.checkFileExists(instance, firstFileToKeep(instance)))
                .check(instance -> isForced ? Optional.empty() : checkNotNeeded(planContext, firstFileToKeep(instance)))
                .plan(instance -> purge(instance, planContext));
    }

    private String firstFileToKeep(Instance instance) {
        return file.orElse(instance.binaryLog().coordinates().file());
    }

    private Optional<Refusal> checkNotNeeded(PlanContext planContext, String firstRetainedFile) {
        return replicasIncludingDetached(planContext.topology(), key).stream()
                .flatMap(
                        replica -> BinaryLogChecks.isDoneWithLogs(replica, key, firstRetainedFile).objection().stream())
                .findFirst()
                .map(reason -> new Refusal(
                                RefusalCode.WRONG_STATE,
                                "The binary logs of " + key + " before " + firstRetainedFile + " may still be needed: "
                                        + reason,
                                "name an older file, or force the purge with --force (force=true in an API request)")
                        .because(Cause.BINARY_LOGS_NEEDED.of(key)));
    }

    private PlanningResult purge(Instance instance, PlanContext planContext) {
        int knownReplicaCount =
                replicasIncludingDetached(planContext.topology(), key).size();
        OptionalInt maxReaders = isForced ? OptionalInt.empty() : OptionalInt.of(knownReplicaCount);
        String firstRetainedFile = firstFileToKeep(instance);
        return SingleServerPlans.withRisks(
                SingleServerPlans.ready(
                        "Purge the binary logs of " + key,
                        key,
                        new BinlogStep.PurgeBinaryLogs(key, firstRetainedFile, maxReaders)),
                List.of("Replicas that have not read up to " + firstRetainedFile
                        + " will no longer be able to replicate from " + key));
    }
}
