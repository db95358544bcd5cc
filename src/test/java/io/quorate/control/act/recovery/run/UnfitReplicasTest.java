package io.quorate.control.act.recovery.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Failovers of random topologies with defective replicas (no binary log, errant transactions, a delay and so on) that
 * the successor cannot catch up from. The simulation tests do not model most of these defects.
 * The new primary must have every transaction that a reachable replica received,
 * unless the result reports the loss.
 */
class UnfitReplicasTest {

    private static final int RUNS = 50;
    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    static List<Long> seeds() {
        return new Random(TestSeed.get()).longs(RUNS, 0, 1_000_000_000L).boxed().toList();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aFailoverLosesNoReplicaOrTransactionWithoutReportingIt(long seed) {
        String topology = randomTopology(new Random(seed));
        Incident incident = new Incident(EXECUTOR, topology);

        RecoveryOutcome outcome = incident.recover();

        String description = "seed " + seed + "\n" + topology + String.join("\n", incident.timeline());
        assertThat(incident.servers.countWritableReachableServers())
                .as(description)
                .isLessThanOrEqualTo(1);
        if (outcome instanceof RecoveryOutcome.Completed completed
                && completed.result().successor().isPresent()) {
            assertLossesAreReported(incident, completed.result(), description);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aFaultDuringTheFailoverNeverLeavesTwoWritableServers(long seed) {
        Random random = new Random(seed);
        String topology = randomTopology(random);
        Incident incident = new Incident(EXECUTOR, topology);
        injectFault(incident, random);

        RecoveryOutcome outcome = incident.recover();

        String description = "seed " + seed + "\n" + topology + String.join("\n", incident.timeline());
        assertThat(incident.servers.countWritableReachableServers())
                .as(description)
                .isLessThanOrEqualTo(1);
        if (outcome instanceof RecoveryOutcome.Completed completed) {
            completed
                    .result()
                    .successor()
                    .ifPresent(successor -> assertThat(
                                    incident.servers.server(successor.host()).isWritable())
                            .as(description)
                            .isTrue());
        }
    }

    /** At a random call to a replica, the old primary returns, the replica dies or the call fails. */
    private static void injectFault(Incident incident, Random random) {
        List<InstanceKey> replicas = incident.failure().replicas();
        FakeServer server = incident.servers.server(pick(random, replicas).host());
        if (random.nextInt(3) == 0) {
            server.beforeCall(pick(random, List.of("stop", "reset", "readStatus")), () -> {
                // A primary that returns after the promotion is fenced in the background.
                if (incident.servers.countWritableReachableServers() == 0) {
                    incident.servers.server("db1").makeReachable();
                }
            });
            return;
        }
        String call = pick(
                random,
                List.of("stop", "reset", "setReadOnly", "changeSource", "start", "readStatus", "awaitExecuted"));
        if (random.nextBoolean()) {
            server.beforeCall(call, server::makeUnreachable);
        } else {
            server.failOn(call, pick(random, List.of(ProbeFailure.Kind.SERVER_ERROR, ProbeFailure.Kind.TIMEOUT)));
        }
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static void assertLossesAreReported(Incident incident, RecoveryRecord.Result result, String description) {
        InstanceKey successor = result.successor().orElseThrow();
        FakeServer primary = incident.servers.server(successor.host());
        assertThat(primary.isWritable()).as(description).isTrue();
        boolean isLossReported = result.errors().stream().anyMatch(error -> error.contains("stay only there"));
        for (Member member : incident.automaticRequest()
                .topology()
                .replicasOf(incident.failure().key())) {
            if (member.key().equals(successor) || !member.isLastCheckValid()) {
                continue;
            }
            if (!result.lostReplicas().contains(member.key())) {
                assertThat(incident.servers.server(member.key().host()).source())
                        .as(description)
                        .contains(successor);
            }
            if (!isLossReported) {
                assertThat(primary.executed().contains(receivedBy(member)))
                        .as("%s%nthe new primary lacks transactions that %s received", description, member.key())
                        .isTrue();
            }
        }
    }

    /** The transactions that the replica received from the primary, which excludes its errant transactions. */
    private static GtidSet receivedBy(Member member) {
        Instance instance = member.instance().orElseThrow();
        GtidSet executed = instance.gtid().executed().orElseThrow();
        GtidSet receivedGtids = instance.channel()
                .flatMap(ReplicationChannel::retrievedGtids)
                .map(executed::union)
                .orElse(executed);
        return instance.gtid().errant().map(receivedGtids::subtract).orElse(receivedGtids);
    }

    private static String randomTopology(Random random) {
        StringBuilder text = new StringBuilder("db1 primary refused gtid=1-880\n");
        int replicaCount = 1 + random.nextInt(5);
        for (int i = 2; i < 2 + replicaCount; i++) {
            int executed = 900 + random.nextInt(20);
            int received = executed + (random.nextBoolean() ? random.nextInt(10) : 0);
            text.append("+ db").append(i).append(" gtid=1-").append(executed);
            text.append(" retrieved=1-").append(received);
            text.append(randomlyInclude(random, 4, " rule=prefer"));
            text.append(randomlyInclude(random, 8, " rule=prefer_not"));
            text.append(randomlyInclude(random, 8, " rule=must_not"));
            for (String defect :
                    List.of(" no-binlog", " no-log-updates", " errant=1-2", " delay=600s", " version=5.7.22")) {
                text.append(randomlyInclude(random, 8, defect));
            }
            text.append(randomlyInclude(random, 6, " dc=other"));
            text.append(randomlyInclude(random, 12, " refused"));
            text.append(random.nextInt(10) == 0 ? " stopped" : " io-error").append('\n');
        }
        return text.toString();
    }

    private static String randomlyInclude(Random random, int oneIn, String attribute) {
        return random.nextInt(oneIn) == 0 ? attribute : "";
    }
}
