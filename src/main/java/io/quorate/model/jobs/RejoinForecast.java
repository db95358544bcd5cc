package io.quorate.model.jobs;

import io.quorate.model.InstanceKey;
import java.util.Map;

/** What {@link JobKind#REJOIN_ALL} would do with each stray server of a cluster, according to the last probes. */
public record RejoinForecast(Map<InstanceKey, Entry> servers) {

    /** The job has nothing to do, or cannot run. */
    public static final RejoinForecast NONE = new RejoinForecast(Map.of());

    public enum Prospect {
        KEEPS_DATA,
        /** It is copied, unless the dry run finds that a rewind will do. */
        ERASED,
        /** It cannot be copied, and only a dry run shows whether it can be rewound. */
        NEEDS_DRY_RUN,
        /** It can be copied only if its errant transactions need not be exported. */
        NEEDS_DISCARD,
        LEFT_OUT
    }

    /** @param obstacle the reason and its remedy; empty if the server would return */
    public record Entry(Prospect prospect, String obstacle) {}

    public long count(Prospect prospect) {
        return servers.values().stream()
                .filter(entry -> entry.prospect() == prospect)
                .count();
    }
}
