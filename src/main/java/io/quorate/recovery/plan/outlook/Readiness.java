package io.quorate.recovery.plan.outlook;

import io.quorate.analysis.StallPolicy;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.recovery.plan.gate.Check;
import io.quorate.recovery.plan.gate.Gate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Whether a cluster would survive the death of its primary, and of each source in between.
 *
 * @param head what becomes of its primary; empty when no head is known
 * @param sources what becomes of the others that have replicas
 * @param risk what of the newest transactions would be lost with the primary
 * @param maxLoss the same as a code; empty when no primary is known
 * @param stall how long a silent primary is waited for; empty when no primary is known
 * @param defect why the cluster is not ready although no gate blocks a failover
 */
public record Readiness(
        Topology topology,
        String alias,
        State state,
        Optional<Outlook> head,
        List<Outlook> sources,
        List<Warning> warnings,
        String risk,
        Optional<MaxLoss> maxLoss,
        Optional<StallPolicy> stall,
        Optional<Defect> defect) {

    /** Worst first. */
    public enum State {
        NOT_READY,
        /** Evidence is being looked for at this moment. */
        UNDECIDED,
        READY,
        /** Somebody asked to leave it alone, or it is a lone server with a downtime, such as a replaced primary. */
        LEFT_ALONE
    }

    public Readiness {
        sources = List.copyOf(sources);
        warnings = List.copyOf(warnings);
    }

    public static Readiness of(Outlooks outlooks) {
        Topology topology = outlooks.scene().topology();
        Optional<Member> primary = topology.primary();
        Optional<Outlook> head = primary.map(outlooks::ifDead);
        List<Outlook> sources = topology.members().stream()
                .filter(m -> primary.filter(p -> p.key().equals(m.key())).isEmpty())
                .filter(m -> !topology.replicasOf(m.key()).isEmpty())
                .map(outlooks::ifDead)
                .toList();
        Optional<LossForecast> loss = head.map(outlook -> LossForecast.of(outlooks.scene(), outlook));
        Optional<Defect> defect = head.flatMap(outlook -> Defect.of(outlooks.scene(), outlook));
        boolean hasObstacle = head.flatMap(Outlook::obstacle).isPresent();
        List<Warning> warnings = new ArrayList<>();
        defect.filter(found -> hasObstacle)
                .ifPresent(found -> warnings.add(new Warning(Warning.Kind.UNHEALTHY_CLUSTER, found.sentence())));
        warnings.addAll(Warnings.of(
                topology, head, sources, outlooks.rules(), outlooks.scene().nodes()));
        warnings.addAll(PremiseWarnings.of(outlooks));
        return new Readiness(
                topology,
                outlooks.scene().alias(),
                state(topology, head, defect.isPresent(), outlooks),
                head,
                sources,
                warnings,
                loss.map(LossForecast::sentence).orElse(""),
                loss.map(LossForecast::bound),
                primary.map(member ->
                        StallPolicy.of(topology, member.key(), outlooks.rules().analysis())),
                defect.filter(found -> !hasObstacle));
    }

    private static State state(Topology topology, Optional<Outlook> head, boolean hasDefect, Outlooks outlooks) {
        Optional<Check> obstacle = head.flatMap(Outlook::obstacle);
        if (head.isPresent() && obstacle.isEmpty() && !hasDefect) {
            return State.READY;
        }
        Instant now = outlooks.scene().now();
        boolean isLostServer = topology.members().size() == 1
                && topology.members().iterator().next().isDowntimedAt(now);
        if (isLostServer || topology.downtimeAt(now).isPresent()) {
            return State.LEFT_ALONE;
        }
        return !hasDefect && obstacle.filter(check -> !check.hasFailed()).isPresent()
                ? State.UNDECIDED
                : State.NOT_READY;
    }

    /** One sentence: who would take over, or what keeps everybody from it. */
    public String sentence() {
        if (head.isEmpty()) {
            return "no primary is known";
        }
        if (defect.isPresent()) {
            return defect.get().sentence();
        }
        Optional<Check> obstacle = head.get().obstacle();
        if (obstacle.isPresent()) {
            int more = head.get().obstacles() - 1;
            boolean isOfItsDeath = head.get().isSupposed() && obstacle.get().gate() == Gate.KIND;
            return (isOfItsDeath ? "if " + head.get().server() + " died: " : "")
                    + obstacle.get().seen()
                    + (more > 0
                            ? " (and " + more + (more == 1 ? " more gate is" : " more gates are") + " blocking)"
                            : "");
        }
        return head.get()
                .succession()
                .successor()
                .map(key -> key + " would take over from " + head.get().server())
                .orElseGet(() -> head.get().checks().get(0).seen());
    }
}
