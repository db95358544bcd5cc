package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.diagnose.supervision.peers.Agreement;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.FleetEvent;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import io.quorate.model.Verdict;
import io.quorate.model.nodes.Tally;
import io.quorate.model.nodes.Vote;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reviews, probes and votes of a node whose recoveries never get any CPU time. */
class LargeOutageReviewTest {

    private static final String HEALTHY = "#p primary\n+ #a\n+ #b";
    private static final String UNCONFIRMED = "#p primary refused failing=1s\n+ #a\n+ #b";
    private static final String DEAD = "#p primary refused failing=10s\n+ #a io-error\n+ #b io-error";

    private Instant now = Topologies.NOW;
    private Set<String> codesRequiringVote = Set.of();
    private List<Vote> votes = List.of();
    private final List<Runnable> backgroundTasks = new ArrayList<>();
    private final Set<InstanceKey> votedServers = new HashSet<>();
    private final List<String> reviewedClusters = new ArrayList<>();
    private final RecordingProbers probers = new RecordingProbers();
    private final FakeLog log = new FakeLog();
    private final SupervisionServices services = createServices();

    @Test
    void anOutageIsLargeFromItsEleventhFailureUntilThatFailureIsOldOrOver() {
        List<Cluster> clusters = addClusters(10, UNCONFIRMED);
        new Cluster("alone", "#p refused failing=1s");
        assertThat(isLargeOutage()).isFalse();

        Cluster eleventh = new Cluster("eleventh", UNCONFIRMED);
        assertThat(isLargeOutage()).isTrue();
        assertThat(services.readModel().isLargeOutage(now.plusSeconds(28))).isTrue();
        assertThat(services.readModel().isLargeOutage(now.plusSeconds(30))).isFalse();

        eleventh.observe(HEALTHY);
        assertThat(isLargeOutage()).isFalse();

        eleventh.observe(UNCONFIRMED);
        assertThat(isLargeOutage()).isTrue();
        services.views().removeCluster(clusters.get(0).name);
        assertThat(isLargeOutage()).isFalse();
    }

    @Test
    void aVoteOpensOnlyOnceARecoveryNeedsIt() {
        addClusters(11, UNCONFIRMED);
        assertThat(votedServers).hasSize(11);

        Cluster twelfth = new Cluster("c11", UNCONFIRMED);
        assertThat(votedServers).hasSize(11);

        now = now.plusSeconds(9);
        twelfth.observe(DEAD);
        assertThat(votedServers).contains(Topologies.key("c11p"));
    }

    @Test
    void aRecoveryQueuesBeforeItsVoteUnlessItIsBlocked() {
        codesRequiringVote = Set.of("DeadMaster");
        addClusters(12, DEAD);
        log.propose(new RecoveryChange.SetRecoveriesDisabled(true));
        new Cluster("c12", DEAD);

        assertThat(votedServers).doesNotContain(Topologies.key("c11p")).contains(Topologies.key("c12p"));
        assertThat(services.runner().pacer().isWaiting(Topologies.key("c11p"))).isTrue();
        assertThat(services.runner().pacer().isWaiting(Topologies.key("c12p"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"PENDING, true", "REACHED, false"})
    void aRecoveryKeepsItsTurnUnlessTheVoteRefutesTheFailure(Vote.State vote, boolean keepsTurn) {
        codesRequiringVote = Set.of("DeadMaster");
        Cluster queued = addClusters(12, DEAD).get(11);
        votes = List.of(new Vote("n2", Optional.empty(), /* countsTowardMajority= */ true, vote, ""));
        List.copyOf(backgroundTasks).forEach(Runnable::run);
        assertThat(services.runner().pacer().hasTurn(Topologies.key("c11p"))).isTrue();

        queued.mailbox.runTasks();

        assertThat(services.runner().pacer().hasTurn(Topologies.key("c11p"))).isEqualTo(keepsTurn);
    }

    @Test
    void aQueuedRecoveryIsReviewedEveryFiveSeconds() {
        addClusters(16, DEAD);
        Cluster queued = new Cluster("c16", DEAD);
        assertThat(services.runner().pacer().isWaiting(Topologies.key("c16p"))).isTrue();

        assertThat(queued.countReviewsIn(10)).isEqualTo(2);
    }

    @Test
    void aHealthyClusterWithLateProbesIsNotReviewed() {
        Cluster before = new Cluster("before", HEALTHY);
        assertThat(before.countReviewsIn(15)).isPositive();

        Cluster during = new Cluster("during", HEALTHY);
        addClusters(11, UNCONFIRMED);
        assertThat(during.countReviewsIn(15)).isZero();
        assertThat(during.countReviewsIn(10)).isEqualTo(1);
    }

    @Test
    void aFollowerRepeatsItsEmergencyProbesOnlyOnceItLeads() {
        log.setLeadership(new Leadership(false, 1, Optional.of("n2")));
        Cluster last = addClusters(11, UNCONFIRMED).get(10);
        assertThat(probers.probeNowRequests).hasSize(11);

        assertThat(last.countReviewsIn(10)).isPositive();
        assertThat(probers.probeNowRequests).hasSize(11);

        log.setLeadership(new Leadership(true, 2, Optional.of("n1")));
        assertThat(last.countReviewsIn(1)).isPositive();
        assertThat(probers.probeNowRequests).hasSize(12);
    }

    private boolean isLargeOutage() {
        return services.readModel().isLargeOutage(now);
    }

    private List<Cluster> addClusters(int count, String servers) {
        return IntStream.range(0, count)
                .mapToObj(number -> new Cluster("c" + number, servers))
                .toList();
    }

    private SupervisionServices createServices() {
        RecoveryPolicy policy = RecoveryPolicyFixtures.withScope(
                RecoveryPolicy.DEFAULT,
                RecoveryPolicyFixtures.withPrimaryFilter(
                        RecoveryPolicy.DEFAULT.scope(), ClusterFilter.of(List.of("*"))));
        String allServers = IntStream.rangeClosed(0, 16)
                .mapToObj(number -> HEALTHY.replace("#", "c" + number))
                .collect(Collectors.joining("\n"));
        SupervisionServices created = SupervisionFixtures.of(
                new RecoveryServices(
                        "n1",
                        log,
                        FakeServers.of(Topologies.parse(allServers)),
                        (point, values, listener) -> HookResult.of(point, List.of()),
                        PoliciesFixtures.uniform(policy),
                        "",
                        new ThreadTasks(backgroundTasks::add, () -> now),
                        task -> {},
                        new RecoveryActivity((phase, duration) -> {}),
                        failure -> Verdict.allowed(),
                        Audit.NONE),
                probers,
                new RecordingAgreement());
        created.readModel().subscribe(event -> {
            if (event instanceof FleetEvent.ClusterChanged changed) {
                reviewedClusters.add(changed.cluster().name());
            }
        });
        return created;
    }

    private final class RecordingAgreement implements Agreement {
        @Override
        public Set<String> codesRequiringVote() {
            return codesRequiringVote;
        }

        @Override
        public Optional<Tally> openVote(Observation failedObservation, Runnable onChange) {
            votedServers.add(failedObservation.key());
            return votes.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Tally(failedObservation.key(), now, votes, /* isOverdue= */ false));
        }

        @Override
        public void closeVote(InstanceKey server) {}
    }

    private final class Cluster {
        private final String prefix;
        private final String name;
        private final ManualMailbox mailbox = new ManualMailbox(() -> now);
        private final Supervisor supervisor;

        Cluster(String prefix, String servers) {
            this.prefix = prefix;
            this.name = Topologies.key(prefix + "p").toString();
            this.supervisor = Supervisor.start(name, services, mailbox, () -> {});
            observe(servers);
        }

        void observe(String servers) {
            Topologies.parse(servers.replace("#", prefix), now)
                    .members()
                    .forEach(member -> supervisor.observe(member.observation(), Optional.empty()));
            mailbox.runTasks();
        }

        long countReviewsIn(int seconds) {
            reviewedClusters.clear();
            for (int i = 0; i < seconds; i++) {
                now = now.plusSeconds(1);
                mailbox.fireDueTimers();
            }
            return reviewedClusters.stream().filter(name::equals).count();
        }
    }
}
