package io.quorate.app.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A period in which only these workloads run. */
record Phase(List<Workload> workloads, Duration duration) {

    /** Longer than any time for which the node tolerates a stall, plus two probe intervals. */
    private static final Duration FULL_LENGTH = Duration.ofSeconds(30);

    /**
     * The first 40 seconds run every workload. After that, each workload in turn runs alone, where no other commit hides
     * it, followed by a random mix.
     */
    static List<Phase> schedule(Duration total, Random random) {
        List<Phase> phases = new ArrayList<>(List.of(
                new Phase(List.of(Workload.DUPLICATE_INSERTS), Duration.ofSeconds(15)),
                new Phase(shuffled(random).subList(0, 1), Duration.ofSeconds(10)),
                new Phase(List.of(Workload.values()), Duration.ofSeconds(15))));
        Duration opening = phases.stream().map(Phase::duration).reduce(Duration.ZERO, Duration::plus);
        List<Workload> turns = shuffled(random);
        for (int i = 0; opening.plus(FULL_LENGTH.multipliedBy(i)).compareTo(total) < 0; i++) {
            phases.add(new Phase(
                    i % 2 == 0
                            ? List.of(turns.get(i / 2 % turns.size()))
                            : shuffled(random).subList(0, 2 + random.nextInt(4)),
                    FULL_LENGTH));
        }
        return phases;
    }

    /** Parses phases such as {@code BACKUP,POOL+LONG_DDL}. */
    static List<Phase> parse(String text) {
        return Stream.of(text.split(","))
                .map(phase -> new Phase(
                        Stream.of(phase.split("\\+")).map(Workload::valueOf).toList(), FULL_LENGTH))
                .toList();
    }

    private static List<Workload> shuffled(Random random) {
        List<Workload> workloads = new ArrayList<>(List.of(Workload.values()));
        Collections.shuffle(workloads, random);
        return workloads;
    }

    Duration longStatement() {
        return duration.minusSeconds(2);
    }
}
