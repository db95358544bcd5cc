package io.quorate.app.workload;

import static io.quorate.app.workload.InitializedCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.FindingsReport;
import io.quorate.client.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Runs one {@link Phase}, and fails at the first critical finding or recovery. */
final class PhaseRun {

    private final InitializedCluster cluster;
    private final Application application;
    private final Phase phase;
    private final CountDownLatch end = new CountDownLatch(1);
    private final Set<String> findingCodes = new TreeSet<>();

    PhaseRun(InitializedCluster cluster, Application application, Phase phase) {
        this.cluster = cluster;
        this.application = application;
        this.phase = phase;
    }

    /** Also fails unless every workload runs at least once, and has its intended effect each time. */
    void run(SplittableRandom random) throws Exception {
        Instant halfTime = Instant.now().plus(phase.duration().dividedBy(2));
        Instant deadline = Instant.now().plus(phase.duration());
        Map<Workload, Future<Integer>> clients = new EnumMap<>(Workload.class);
        try {
            phase.workloads().forEach(workload -> clients.put(workload, start(workload, random.split())));
            // On a slow machine, the phase lasts until the node has seen the primary under this load.
            watchUntil(() -> Instant.now().isAfter(deadline)
                    && cluster.lastProbeOfPrimary().isAfter(halfTime));
        } finally {
            end.countDown();
        }
        watchUntil(() -> clients.values().stream().allMatch(Future::isDone));
        Map<Workload, Integer> runs = new EnumMap<>(Workload.class);
        for (Map.Entry<Workload, Future<Integer>> client : clients.entrySet()) {
            runs.put(client.getKey(), client.getValue().get());
        }
        System.out.println(
                "[workload] " + cluster.primary().distribution() + " runs " + runs + ", findings " + findingCodes);
    }

    private Future<Integer> start(Workload workload, SplittableRandom random) {
        FutureTask<Integer> client = new FutureTask<>(() -> {
            try (Session session = application.connect()) {
                return new WorkloadClient(application, session, random, phase.longStatement(), end).repeat(workload);
            }
        });
        new Thread(client, workload.name()).start();
        return client;
    }

    private void watchUntil(BooleanSupplier isOver) {
        await(phase.toString())
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .atMost(phase.duration().plus(TIMEOUT))
                .pollDelay(Duration.ZERO)
                .pollInterval(500, TimeUnit.MILLISECONDS)
                .until(() -> {
                    boolean isLastReport = isOver.getAsBoolean();
                    FindingsReport report = cluster.findings();
                    report.all().forEach(finding -> findingCodes.add(finding.code()));
                    assertThat(report.all())
                            .as("critical findings in %s", phase)
                            .filteredOn(finding -> finding.severity() == Severity.CRITICAL)
                            .extracting(finding -> finding.code() + ": " + finding.message())
                            .isEmpty();
                    assertThat(cluster.recoveries())
                            .as("recoveries in %s", phase)
                            .isEmpty();
                    return isLastReport && report.isComplete();
                });
    }
}
