package io.quorate.health.findings;

import static io.quorate.model.health.Condition.UNREACHED_BY_PROXY;

import io.quorate.model.Member;
import io.quorate.model.RecordEntry.UnreachedByProxy;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.model.proxies.ProxyState;
import io.quorate.model.proxies.ProxyStatus;
import io.quorate.model.proxies.ProxyStatus.Condition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reports the proxies that Quorate cannot control, or that do not send writes to the primary. */
final class ProxyFindings {

    /** After a promotion, a node's topology and a proxy's route disagree until the node's next probes. */
    private static final Duration MISROUTE_GRACE = Duration.ofSeconds(10);

    /** Longer than a takeover with the default limits holds connections. */
    private static final Duration HOLD_GRACE = Duration.ofSeconds(15);

    private ProxyFindings() {}

    static List<DraftFinding> evaluate(List<ProxyStatus> proxies, ClusterFacts facts) {
        List<DraftFinding> findings = new ArrayList<>(unreachedReplicas(facts));
        for (ProxyStatus proxy : proxies) {
            Duration age = Duration.between(proxy.since(), facts.now());
            if (proxy.condition() == Condition.MISROUTED
                    && age.compareTo(MISROUTE_GRACE) > 0
                    && !isExplainedByPrimary(proxy, facts)
                    && !isUnroutedDriver(proxy)) {
                findings.add(
                        finding(
                                FindingCode.PROXY_MISROUTED,
                                proxy,
                                "does not bring writes to the primary",
                                "Check that the proxy runs and lists the primary, and that the primary is writable and accepts the proxy's host."));
            } else if (proxy.condition() == Condition.HELD && age.compareTo(HOLD_GRACE) > 0) {
                findings.add(
                        finding(
                                FindingCode.PROXY_HELD,
                                proxy,
                                "is still holding connections",
                                "Check that Quorate has a leader and that no takeover is stuck, or release the proxy by hand."));
            }
            if (proxy.state().isEmpty()) {
                findings.add(finding(
                        FindingCode.PROXY_FAILING,
                        proxy,
                        "cannot be controlled",
                        "Restore the proxy, or remove it from the configuration. Until then, takeovers are refused,"
                                + " and the proxy does not follow a failover."));
            } else if (proxy.condition() == Condition.FAILING && age.compareTo(MISROUTE_GRACE) > 0) {
                findings.add(
                        finding(
                                FindingCode.PROXY_FAILING,
                                proxy,
                                "may not bring writes to the primary",
                                "Let the topology account log in through the proxy. A refused login is tried again after 10 minutes."));
            } else if (proxy.condition() == Condition.OK
                    && proxy.writerAddress().isEmpty()
                    && !proxy.type().equals(ProxyDefinition.DRIVER_TYPE)) {
                findings.add(finding(
                                FindingCode.PROXY_FAILING,
                                proxy,
                                "has no writerAddress, so Quorate cannot check that applications reach the primary",
                                "Add writerAddress to the proxy's entry in Proxies.")
                        .withSeverity(FindingSeverity.INFO));
            }
        }
        return findings;
    }

    /** A replica that is never promoted need not be in the proxy. A primary that a proxy lacks is misrouted. */
    private static List<DraftFinding> unreachedReplicas(ClusterFacts facts) {
        List<DraftFinding> findings = new ArrayList<>();
        for (Member member : facts.topology().members()) {
            if (member.depth() > 0 && member.record().has(UnreachedByProxy.class)) {
                ServerVerdict verdict = ServerVerdict.of(member, facts.topology(), facts.now());
                verdict.reasons(Use.FAILOVER).stream()
                        .filter(reason -> reason.condition() == UNREACHED_BY_PROXY && verdict.allows(Use.FAILOVER))
                        .forEach(reason -> findings.add(DraftFinding.of(
                                FindingCode.PROXY_LACKS_SERVER,
                                member,
                                facts.now(),
                                member.key() + " would get no writes as the primary, because " + reason.text(),
                                Actions.instruction(
                                        FindingAction.Kind.NONE,
                                        Sentences.capitalized(UNREACHED_BY_PROXY.remedy()) + "."))));
            }
        }
        return findings;
    }

    /** A primary that is down has a finding of its own, which a downtime silences. */
    private static boolean isExplainedByPrimary(ProxyStatus proxy, ClusterFacts facts) {
        return facts.topology()
                .primary()
                .filter(primary -> primary.observation().failure().isPresent())
                .filter(primary -> proxy.state().map(ProxyState::writers).equals(Optional.of(List.of(primary.key()))))
                .isPresent();
    }

    /** JDBC drivers keep their last primary while the leader has seen none writable, which has findings of its own. */
    private static boolean isUnroutedDriver(ProxyStatus proxy) {
        return proxy.type().equals(ProxyDefinition.DRIVER_TYPE)
                && proxy.state().map(ProxyState::writers).equals(Optional.of(List.of()));
    }

    private static DraftFinding finding(FindingCode code, ProxyStatus proxy, String condition, String remedy) {
        return DraftFinding.of(
                        code,
                        "Proxy " + proxy.name() + " (" + proxy.address() + ") " + condition
                                + proxy.problem().map(problem -> ": " + problem).orElse(""),
                        Actions.instruction(FindingAction.Kind.NONE, remedy))
                .withSubject(proxy.name())
                .withSince(Optional.of(proxy.since()));
    }
}
