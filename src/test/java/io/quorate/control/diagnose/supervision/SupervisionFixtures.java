package io.quorate.control.diagnose.supervision;

import io.quorate.control.act.reconcile.ForcedReconnects;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.control.RecoveryRunner;
import io.quorate.control.diagnose.supervision.peers.Agreement;
import io.quorate.control.observe.probing.Probers;
import io.quorate.control.observe.readmodel.ClusterNaming;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.ProbeSamples;
import io.quorate.model.Observation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

final class SupervisionFixtures {

    static final DiscoverySettings NO_FILTERS = RelatedServersTest.settings("", "", "");

    private SupervisionFixtures() {}

    static Supervisors.Options options(Supplier<DiscoverySettings> filters, Consumer<Observation> listener) {
        Housekeeping housekeeping = new Housekeeping(Duration.ofDays(10), Duration.ofHours(1), Duration.ofDays(7));
        return new Supervisors.Options(filters, () -> housekeeping, node -> false, listener);
    }

    /** Creates the services of a node that started ten minutes ago. */
    static SupervisionServices of(RecoveryServices services, Probers probers, Agreement agreement) {
        InstantSource clock = services.tasks();
        NodeFacts node = new NodeFacts("n1", "0".repeat(64), "1", "quorate.db", clock.instant(), Optional.empty());
        LiveReadModel readModel = new LiveReadModel(
                services.log(), ClusterNaming.NONE, () -> node, new ProbeSamples(Duration.ofMinutes(2)), clock);
        return new SupervisionServices(
                probers,
                readModel,
                readModel,
                services,
                new RecoveryRunner(services, context -> {
                    throw new UnsupportedOperationException("these tests never resume an interrupted takeover");
                }),
                new ForcedReconnects(services),
                () -> Duration.ofDays(1),
                clock.instant().minusSeconds(600),
                agreement,
                Runnable::run,
                Supervisors.LARGE_FLEET_SIZE);
    }
}
