package io.quorate.app.control;

import io.quorate.adapters.hooks.RoleSwap;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.ReplicaRanking;
import io.quorate.control.act.operations.run.EquivalenceRegistry;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.control.act.recovery.plan.failover.FailoverRanking;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.users.RightsCheck;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the services that topology operations need, so that they use the promotion rules and hooks of each cluster's
 * recovery policy.
 */
final class OperationSetup {

    private static final Logger LOG = LoggerFactory.getLogger(OperationSetup.class);

    private OperationSetup() {}

    static OperationServices services(
            RecoveryServices services,
            LiveConfiguration liveConfiguration,
            ReadModel readModel,
            OperationServices.Refresher refresher,
            RightsCheck rights) {
        ReplicaRanking ranking = (topology, source) ->
                new FailoverRanking(services.policies().of(topology.name()).recovery()).rank(topology, source);
        Predicate<InstanceKey> movesScheduledEvents = primary -> services.policies()
                .of(readModel
                        .view()
                        .clusterOf(primary)
                        .map(cluster -> cluster.topology().name())
                        .orElse(primary.toString()))
                .recovery()
                .promotion()
                .movesScheduledEvents();
        Predicate<InstanceKey> blocksWrites = primary -> {
            DurabilityPolicy durability =
                    services.policies().of(primary.toString()).recovery().durability();
            return durability.isLossless() && durability.blocksWrites();
        };
        return new OperationServices(
                services.node(),
                services.log(),
                services.gateways(),
                key -> readModel.view().clusterOf(key).map(ClusterView::topology),
                refresher,
                liveConfiguration.derive(c -> OperationPolicy.of(c)
                        .withRanking(ranking)
                        .withMovesScheduledEvents(movesScheduledEvents)
                        .withBlocksWrites(blocksWrites)),
                services.tasks(),
                new EquivalenceRegistry(),
                takeMasterHooks(services),
                new ConfiguredCopyHooks(services, liveConfiguration, readModel),
                liveConfiguration.derive(c -> c.get(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY)),
                rights);
    }

    /**
     * Runs the {@code PostTakeMasterProcesses} hooks after an operator's take-master. A failed hook does not fail the
     * operation.
     */
    private static OperationServices.RoleSwapListener takeMasterHooks(RecoveryServices services) {
        return (promoted, demoted) -> CompletableFuture.supplyAsync(
                () -> services.hooks()
                        .forHookSet(services.policies().of(demoted.toString()).hookSet())
                        .run(
                                HookPoint.POST_TAKE_PRIMARY,
                                new RoleSwap(newUid(services.tasks().random()), promoted, demoted),
                                event -> LOG.info("{}", event.describe())),
                services.hookExecutor());
    }

    private static String newUid(RandomGenerator random) {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }
}
