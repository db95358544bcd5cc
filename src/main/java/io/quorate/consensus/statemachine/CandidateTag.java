package io.quorate.consensus.statemachine;

import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecordEntry.ReplacedSource;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.WritesToRestore;
import java.util.Optional;

/** The tag that shows what is left to do on a candidate. An operator who removes it cancels that work. */
final class CandidateTag {

    private CandidateTag() {}

    /** The entry as whose tag the work is shown. */
    static Optional<RecordEntry> of(ServerIntent entry, RecoveryRecord recovery) {
        if (entry.mayKeepReplacedSource()) {
            return entry.previousSource().map(ReplacedSource::new);
        }
        return entry.isCandidateToReturn() && entry.isOfFailover()
                ? Optional.of(new WritesToRestore(recovery.id(), recovery.startedAt(), /* needsSemiSync= */ false))
                : Optional.empty();
    }

    static boolean isCancelledByRemovalOf(ServerIntent entry, String tag) {
        return entry.role() == ServerIntent.Role.CANDIDATE
                && tag.equals(
                        ReservedTags.of(entry.wantedSource().isPresent() ? WritesToRestore.class : ReplacedSource.class)
                                .name());
    }
}
