package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Delivers messages between machines, with the faults that the plan enables. */
final class Network {

    private record Direction(NodeId from, NodeId to) {}

    private final Schedule schedule;
    private final SimulationPlan plan;
    private final SeededRandom random;
    private final Map<Direction, Link> links = new HashMap<>();
    private boolean isHealed;

    Network(Schedule schedule, SimulationPlan plan) {
        this.schedule = schedule;
        this.plan = plan;
        this.random = new SeededRandom(plan.seed(), "network");
    }

    Link link(NodeId from, NodeId to) {
        return links.computeIfAbsent(new Direction(from, to), direction -> new Link());
    }

    void send(NodeId from, NodeId to, Object message, Runnable delivery) {
        Link link = link(from, to);
        boolean usesOrderedConnections = plan.has(Fault.DELAYED_BACKLOG);
        if (usesOrderedConnections && (link.isCut() || link.isBuffering())) {
            link.buffer(() -> deliverAfter(random.between(0, Schedule.MILLI), from, to, message, delivery, link));
            return;
        }
        if (link.isCut() || shouldDropMessage()) {
            return;
        }
        deliverAfter(delay(link), from, to, message, delivery, link);
        if (!isHealed && plan.has(Fault.DUPLICATION) && !usesOrderedConnections && random.chance(0.05)) {
            deliverAfter(delay(link) * 3, from, to, message, delivery, link);
        }
    }

    private boolean shouldDropMessage() {
        return !isHealed
                && plan.has(Fault.MESSAGE_LOSS)
                && !plan.has(Fault.DELAYED_BACKLOG)
                && random.chance(plan.messageLossRate());
    }

    private long delay(Link link) {
        long delay = random.between(100_000, 5 * Schedule.MILLI);
        if (!isHealed && plan.has(Fault.REORDERING) && random.chance(0.1)) {
            delay += random.exponential(150 * Schedule.MILLI);
        }
        return link.isSlow() ? delay + 200 * Schedule.MILLI : delay;
    }

    private void deliverAfter(long delay, NodeId from, NodeId to, Object message, Runnable delivery, Link link) {
        long effectiveDelay = plan.has(Fault.DELAYED_BACKLOG)
                ? link.orderedArrivalTime(schedule.now() + delay) - schedule.now()
                : delay;
        schedule.runAfter(effectiveDelay, from + ">" + to, "arrives", message, delivery);
    }

    void cut(NodeId from, NodeId to) {
        link(from, to).cut();
    }

    /** Undoes one {@link #cut}. The connection is reestablished after a delay, which models exponential back-off. */
    void undoCut(NodeId from, NodeId to) {
        Link link = link(from, to);
        if (link.undoCut() && link.isBuffering()) {
            long backOff = random.chance(0.1)
                    ? random.between(0, 60 * Schedule.SECOND)
                    : random.between(0, 2 * Schedule.SECOND);
            schedule.runAfter(backOff, from + ">" + to, "reconnects", () -> reconnect(link));
        }
    }

    private void reconnect(Link link) {
        if (!link.isCut()) {
            link.reconnect().forEach(Runnable::run);
        }
    }

    void resumeFaults() {
        isHealed = false;
    }

    /** Stops injecting faults and reestablishes connections immediately. All cuts must have been undone first. */
    void heal() {
        isHealed = true;
        List<Link> sortedLinks = new ArrayList<>();
        links.keySet().stream()
                .sorted(java.util.Comparator.comparing(Direction::from).thenComparing(Direction::to))
                .forEach(direction -> sortedLinks.add(links.get(direction)));
        sortedLinks.forEach(this::reconnect);
    }
}
