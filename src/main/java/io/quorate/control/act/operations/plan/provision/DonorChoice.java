package io.quorate.control.act.operations.plan.provision;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the server whose data is copied. A replica of the recipient's future source is preferred to that source,
 * because a replica serves no writes.
 *
 * @param suitsMethod whether the clone plugin or the copy hooks can copy this server
 */
record DonorChoice(DonorRules rules, Function<Instance, Verdict> suitsMethod) {

    /** @param requested the operator's choice, which must pass the same checks but need not be in service, nor be allowed to become the primary */
    Checked<Instance> choose(Optional<InstanceKey> requested) {
        return requested.map(this::check).orElseGet(this::best);
    }

    private Checked<Instance> check(InstanceKey requested) {
        Optional<Member> donor = Stream.concat(replicas(), sourceMember())
                .filter(member -> member.key().equals(requested))
                .findFirst();
        Verdict verdict = donor.map(this::mayCopy)
                .orElseGet(() -> Verdict.refused(
                        "it must be " + rules.source().key() + " or another of that server's replicas"));
        return verdict instanceof Verdict.Objection objection
                ? Checked.refused(new Refusal(
                        RefusalCode.NO_SUITABLE_SERVER,
                        requested + " cannot be the donor: " + objection.reason(),
                        "name another donor, or let Quorate choose"))
                : Checked.of(donor.flatMap(Member::instance).orElseThrow());
    }

    private Checked<Instance> best() {
        return Stream.concat(
                        replicas()
                                .filter(replica -> verdict(replica).allows(Use.COPY))
                                .sorted(preference()),
                        sourceMember())
                .filter(member -> mayCopy(member).isAllowed())
                .flatMap(member -> member.instance().stream())
                .findFirst()
                .map(Checked::of)
                .orElseGet(() -> Checked.refused(new Refusal(
                        RefusalCode.NO_SUITABLE_SERVER,
                        "no clone donor is available for " + rules.recipient().key() + ": " + describeObjections(),
                        "fix one of these servers, or restore "
                                + rules.recipient().key() + " from a backup")));
    }

    private String describeObjections() {
        return Stream.concat(sourceMember(), replicas())
                .map(member -> mayCopy(member)
                                .objection()
                                .orElse("it is out of service or never promoted; name it with --donor")
                        + " (" + member.key() + ")")
                .collect(Collectors.joining("; "));
    }

    private Stream<Member> replicas() {
        return rules.planContext().replicasOf(rules.source().key()).stream()
                .filter(member -> !member.key().equals(rules.recipient().key()));
    }

    private Stream<Member> sourceMember() {
        return rules.planContext().member(rules.source().key()).stream();
    }

    private ServerVerdict verdict(Member server) {
        return DonorRules.verdict(server, rules.planContext());
    }

    /** A copy slows the donor down, and commits may wait for an acknowledging replica. */
    private Comparator<Member> preference() {
        Acknowledgers acknowledgers =
                sourceMember().findFirst().flatMap(Acknowledgers::of).orElse(Acknowledgers.NONE);
        String dataCenter = rules.planContext()
                .member(rules.recipient().key())
                .map(member -> member.location().dataCenter())
                .orElse("");
        return Comparator.comparing((Member replica) -> verdict(replica).answer(Use.COPY))
                .thenComparing(replica -> !replica.location().dataCenter().equals(dataCenter))
                .thenComparing(replica -> acknowledgers.servers().contains(replica.key()));
    }

    private Verdict mayCopy(Member donor) {
        return rules.mayCopy(donor)
                .and(() -> donor.instance().map(suitsMethod).orElse(Verdict.unknown("it has never been probed")));
    }
}
