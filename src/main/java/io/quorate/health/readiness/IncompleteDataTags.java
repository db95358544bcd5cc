package io.quorate.health.readiness;

import io.quorate.base.concurrent.Scheduler;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.IncompleteData;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tags each replica that has a replication filter or replicates from a filtered server. The tag records that rows may
 * be missing. It stays after the filter is removed or the replica is moved, until an operator removes it.
 * {@link GapTags} tags replicas that have skipped transactions, and {@link DataErrorTags} those that fail to apply one.
 * The same check runs {@link ReusedGtidTags}, {@link LosslessEndRecorder} and {@link ProxyTags}.
 */
public final class IncompleteDataTags {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private IncompleteDataTags() {}

    /**
     * Starts the periodic check, in which a follower only records evidence about failed primaries. If a tag cannot be
     * committed, it is proposed again after the server's next probe.
     */
    public static void start(
            Scheduler scheduler, ReadModel readModel, ReplicatedLog log, LosslessEndRecorder losslessEnds) {
        GapTags gapTags = new GapTags();
        ProxyTags proxyTags = new ProxyTags();
        NewlyProbedSelector selector = new NewlyProbedSelector();
        scheduler.repeat(CHECK_INTERVAL, "Tagging of incomplete replicas failed", () -> {
            losslessEnds.record(readModel.view(), log);
            if (readModel.leadership().isLeader()) {
                List<Topology> clusters = readModel.view().clusters().stream()
                        .map(cluster -> cluster.topology())
                        .toList();
                Set<Member> newlyProbedMembers = selector.selectNewlyProbed(clusters);
                clusters.forEach(cluster ->
                        tagsToAdd(cluster, newlyProbedMembers::contains).forEach(log::propose));
                clusters.forEach(cluster -> DataErrorTags.tagsToAdd(cluster, newlyProbedMembers::contains)
                        .forEach(log::propose));
                gapTags.tagChanges(clusters, newlyProbedMembers::contains).forEach(log::propose);
                ReusedGtidTags.changes(readModel.view()).forEach(log::propose);
                proxyTags
                        .changes(readModel.view().clusters(), readModel.proxies())
                        .forEach(log::propose);
            }
        });
    }

    static List<RecordChange> tagsToAdd(Topology topology, Predicate<Member> hasNewProbe) {
        List<RecordChange> tags = new ArrayList<>();
        for (Member member : topology.members()) {
            if (hasNewProbe.test(member)
                    && member.isLastCheckValid()
                    && !member.record().has(IncompleteData.class)
                    && topology.primary()
                            .flatMap(primary -> IncompleteData.describeFilterBetween(member, primary, topology))
                            .isPresent()) {
                tags.add(RecordChange.put(member, IncompleteData.of(IncompleteData.Cause.FILTERED)));
            }
        }
        return tags;
    }
}
