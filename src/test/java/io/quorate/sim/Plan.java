package io.quorate.sim;

import io.quorate.config.hooks.HookPoint;
import io.quorate.sim.server.Flavor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * What a seed does, as data. {@link Scenario} runs a plan. Changing the order of the random choices changes the plan of
 * every seed.
 *
 * @param isRecommended whether the nodes run with the recommended sample, and not with the defaults
 * @param trustsCopyHook whether the copy hook deletes without any check
 * @param restoresBackups whether an operator restores backups while copies run
 */
record Plan(
        long seed,
        Flavor flavor,
        boolean isRecommended,
        int pollSeconds,
        boolean isLargeFleet,
        Map<HookPoint, Duration> slowHooks,
        Duration copyTime,
        boolean trustsCopyHook,
        boolean restoresBackups,
        List<ClusterPlan> clusters) {

    /** Lower seeds keep their plans, because tests and mutants name them. */
    static final long FIRST_SEED_WITH_REWINDS = 3_000_000;

    static final long FIRST_SEED_WITH_ENDED_WAITS = 4_000_000;
    static final long FIRST_SEED_WITH_ALL_DEFAULTS = 5_000_000;
    static final long FIRST_SEED_WITH_ALL_ADVICE = 11_000_000;

    static Plan draw(long seed) {
        Dice dice = new Dice(new SplittableRandom(seed));
        Flavor flavor = dice.oneIn(3) ? Flavor.MARIADB : Flavor.MYSQL;
        boolean isRecommended = dice.oneIn(2);
        Episode.Mix mix = dice.oneIn(4) ? Episode.Mix.LONG : dice.oneIn(8) ? Episode.Mix.ERASURES : Episode.Mix.SHORT;
        int clusterCount = dice.pick(mix == Episode.Mix.LONG ? List.of(1, 1, 1, 1, 2) : List.of(2, 2, 2, 3));
        List<ClusterPlan> clusters = new ArrayList<>();
        for (String name : List.of("a", "b", "c").subList(0, clusterCount)) {
            clusters.add(ClusterPlan.draw(dice.split(), name, isRecommended, mix, seed));
        }
        Map<HookPoint, Duration> slowHooks = new EnumMap<>(HookPoint.class);
        for (HookPoint point : List.of(HookPoint.PRE_FAILOVER, HookPoint.FENCING, HookPoint.POST_FAILOVER)) {
            if (dice.oneIn(4)) {
                slowHooks.put(point, dice.millis(100, 3_000));
            }
        }
        return new Plan(
                seed,
                flavor,
                isRecommended,
                dice.oneIn(3) ? 2 : 5,
                dice.oneIn(3),
                slowHooks,
                dice.millis(300, 2_500),
                dice.oneIn(3),
                mix == Episode.Mix.ERASURES,
                clusters);
    }
}
