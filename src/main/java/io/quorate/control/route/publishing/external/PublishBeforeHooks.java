package io.quorate.control.route.publishing.external;

import io.quorate.adapters.hooks.HookEvent;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookValues;
import io.quorate.adapters.kv.Publisher;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.recovery.run.RecoveryServices;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Delays post-failover hooks until the successor is in the external stores, as in orchestrator. If a store is slow or
 * failing, the hooks run anyway.
 */
final class PublishBeforeHooks implements RecoveryServices.Hooks {

    private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(2);
    private static final Set<HookPoint> POST_FAILOVER_HOOKS = EnumSet.of(
            HookPoint.POST_TAKE_PRIMARY,
            HookPoint.POST_PRIMARY_FAILOVER,
            HookPoint.POST_FAILOVER,
            HookPoint.POST_GRACEFUL_TAKEOVER);

    private final Publisher publisher;
    private final RecoveryServices.Hooks hooks;

    PublishBeforeHooks(Publisher publisher, RecoveryServices.Hooks hooks) {
        this.publisher = publisher;
        this.hooks = hooks;
    }

    @Override
    public RecoveryServices.Hooks forHookSet(String name) {
        return new PublishBeforeHooks(publisher, hooks.forHookSet(name));
    }

    @Override
    public HookResult run(HookPoint point, HookValues values, Consumer<HookEvent> listener) {
        if (POST_FAILOVER_HOOKS.contains(point)) {
            try {
                var _ = publisher.awaitHealthyStores(PUBLISH_TIMEOUT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return hooks.run(point, values, listener);
    }
}
