package io.quorate.control.act.reconcile;

import io.quorate.control.act.reconcile.plan.RepairRules;
import io.quorate.control.act.reconcile.plan.RepairRules.Queue;
import io.quorate.control.act.reconcile.plan.RepairRules.Rule;
import io.quorate.control.act.reconcile.plan.RepairRules.Trigger;
import io.quorate.control.act.reconcile.plan.ServerFacts;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which rules are due, running or backing off for one server. Thread-safe. */
final class RepairSchedule {

    private static final Logger LOG = LoggerFactory.getLogger(RepairSchedule.class);
    private static final List<Rule> RULES = List.of(Rule.values());

    /**
     * A repair that has been selected to run. No other repair in the same queue starts on the server until the claim is
     * released.
     */
    record Claim(Rule rule, ServerRepair repair) {}

    private record GracePeriod(String subject, Instant start) {}

    private final InstanceKey key;
    private final RepairMemory memory = new RepairMemory();
    private final EarlierObservations earlier = new EarlierObservations();
    private final Set<Rule> dueRules = EnumSet.noneOf(Rule.class);
    private final Set<Queue> busyQueues = EnumSet.noneOf(Queue.class);
    private final Map<Rule, Instant> nextAttemptByRule = new EnumMap<>(Rule.class);
    private final Map<Rule, GracePeriod> gracePeriodByRule = new EnumMap<>(Rule.class);

    RepairSchedule(InstanceKey key) {
        this.key = key;
    }

    InstanceKey key() {
        return key;
    }

    /** Only for the supplier of {@link #claimDueRepairs}. */
    EarlierObservations earlier() {
        return earlier;
    }

    RepairMemory memory() {
        return memory;
    }

    synchronized void markDue(Trigger trigger) {
        for (Rule rule : RULES) {
            if (rule.trigger() == trigger) {
                dueRules.add(rule);
            }
        }
    }

    /**
     * Selects the first applicable repair in each free queue. Later rules stay due until that repair has ended, so a
     * repair that keeps failing does not starve them.
     */
    synchronized List<Claim> claimDueRepairs(Supplier<ServerFacts> currentFacts) {
        ServerFacts facts = currentFacts.get();
        List<Claim> claims = new ArrayList<>();
        for (Rule rule : RULES) {
            if (busyQueues.contains(rule.queue()) || !dueRules.remove(rule)) {
                continue;
            }
            Optional<ServerRepair> repair = afterGracePeriod(rule, evaluate(rule, facts), facts.now());
            if (repair.isEmpty()) {
                nextAttemptByRule.remove(rule);
            } else if (!facts.now().isBefore(nextAttemptByRule.getOrDefault(rule, Instant.MIN))) {
                busyQueues.add(rule.queue());
                claims.add(new Claim(rule, repair.get()));
            }
        }
        return claims;
    }

    /** Unwraps a {@link ServerRepair.AfterGracePeriod}; empty until its period has passed. */
    private Optional<ServerRepair> afterGracePeriod(Rule rule, Optional<ServerRepair> repair, Instant now) {
        if (!(repair.orElse(null) instanceof ServerRepair.AfterGracePeriod delayed)) {
            gracePeriodByRule.remove(rule);
            return repair;
        }
        GracePeriod period = gracePeriodByRule.merge(
                rule,
                new GracePeriod(delayed.subject(), now),
                (running, next) -> running.subject().equals(next.subject()) ? running : next);
        return now.isBefore(period.start().plus(delayed.period())) ? Optional.empty() : Optional.of(delayed.repair());
    }

    /**
     * Evaluates one rule. An exception is only logged, because it must not prevent repairs that were already claimed,
     * such as a fence, from running.
     */
    private Optional<ServerRepair> evaluate(Rule rule, ServerFacts facts) {
        try {
            return RepairRules.nextRepair(rule, facts);
        } catch (RuntimeException e) {
            LOG.error("Internal error in the repair rule {} for {}", rule, key, e);
            return Optional.empty();
        }
    }

    /**
     * Ends a repair. Its rule is no longer due even if an observation arrived in the meantime, because that observation
     * may predate the repair's effect.
     */
    synchronized void release(Claim claim, Instant nextAttempt) {
        busyQueues.remove(claim.rule().queue());
        dueRules.remove(claim.rule());
        nextAttemptByRule.put(claim.rule(), nextAttempt);
    }

    /**
     * Resets the schedule while this node is not the leader. A follower does not evaluate the rules, so what it
     * remembers about the server would become outdated.
     */
    synchronized void resetAsFollower() {
        dueRules.clear();
        gracePeriodByRule.clear();
        earlier.clear();
    }

    synchronized boolean isIdle() {
        return busyQueues.isEmpty();
    }
}
