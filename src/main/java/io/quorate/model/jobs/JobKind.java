package io.quorate.model.jobs;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The kinds of job. The names are stored in the replicated log. */
public enum JobKind {
    TAKEOVER,
    EVACUATE,
    ROLLING_RESTART,
    DRILL,
    REJOIN_ALL;

    /** Such as {@code rolling-restart}. */
    public String apiName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Optional<JobKind> ofApiName(String name) {
        return Arrays.stream(values())
                .filter(kind -> kind.apiName().equals(name))
                .findFirst();
    }
}
