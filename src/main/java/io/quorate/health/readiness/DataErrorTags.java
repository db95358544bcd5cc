package io.quorate.health.readiness;

import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.model.DataErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.Topology;
import io.quorate.model.health.Condition;
import io.quorate.model.health.ServerVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Records the {@link DataErrors} that probes show. Only a rebuild or an operator removes the tag. */
final class DataErrorTags {

    private DataErrorTags() {}

    static List<RecordChange> tagsToAdd(Topology topology, Predicate<Member> hasNewProbe) {
        List<RecordChange> tags = new ArrayList<>();
        for (Member member : topology.members()) {
            if (hasNewProbe.test(member) && member.isLastCheckValid()) {
                member.instance()
                        .flatMap(DataErrors::reportedBy)
                        // The error concerns the data that the copy replaces.
                        .filter(number -> !ServerVerdict.of(member, topology).has(Condition.COPY_PENDING))
                        .ifPresent(number -> {
                            for (InstanceKey server : DataErrors.serversToMark(member.key(), topology)) {
                                tags.add(new PutEntry(server, Optional.empty(), new DataError(number)));
                            }
                        });
            }
        }
        return tags;
    }
}
