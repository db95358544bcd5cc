package io.quorate.raft.sim;

import io.quorate.raft.core.membership.NodeId;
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
    private boolean healed;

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
        boolean usesOrderedConnections = plan.has(Fault.LATE_BULK);
        if (usesOrderedConnections && (link.isCut() || link.isHolding())) {
            link.hold(() -> arriveIn(random.between(0, Schedule.MILLI), from, to, message, delivery, link));
            return;
        }
        if (link.isCut() || isLost()) {
            return;
        }
        arriveIn(delay(link), from, to, message, delivery, link);
        if (!healed && plan.has(Fault.DUPLICATION) && !usesOrderedConnections && random.chance(0.05)) {
            arriveIn(delay(link) * 3, from, to, message, delivery, link);
        }
    }

    private boolean isLost() {
        return !healed && plan.has(Fault.LOSS) && !plan.has(Fault.LATE_BULK) && random.chance(plan.loss());
    }

    private long delay(Link link) {
        long delay = random.between(100_000, 5 * Schedule.MILLI);
        if (!healed && plan.has(Fault.REORDERING) && random.chance(0.1)) {
            delay += random.exponential(150 * Schedule.MILLI);
        }
        return link.isSlow() ? delay + 200 * Schedule.MILLI : delay;
    }

    private void arriveIn(long delay, NodeId from, NodeId to, Object message, Runnable delivery, Link link) {
        long wait = plan.has(Fault.LATE_BULK) ? link.inOrder(schedule.now() + delay) - schedule.now() : delay;
        schedule.after(wait, from + ">" + to, "arrives", message, delivery);
    }

    void cut(NodeId from, NodeId to) {
        link(from, to).cut();
    }

    /** Undoes one {@link #cut}. The connection is reestablished after a delay, which models exponential back-off. */
    void uncut(NodeId from, NodeId to) {
        Link link = link(from, to);
        if (link.uncut() && link.isHolding()) {
            long backOff = random.chance(0.1)
                    ? random.between(0, 60 * Schedule.SECOND)
                    : random.between(0, 2 * Schedule.SECOND);
            schedule.after(backOff, from + ">" + to, "reconnects", () -> reconnect(link));
        }
    }

    private void reconnect(Link link) {
        if (!link.isCut()) {
            link.release().forEach(Runnable::run);
        }
    }

    void resumeFaults() {
        healed = false;
    }

    /** Stops injecting faults and reestablishes connections immediately. All cuts must have been undone first. */
    void heal() {
        healed = true;
        List<Link> inOrder = new ArrayList<>();
        links.keySet().stream()
                .sorted(java.util.Comparator.comparing(Direction::from).thenComparing(Direction::to))
                .forEach(direction -> inOrder.add(links.get(direction)));
        inOrder.forEach(this::reconnect);
    }
}
