package io.quorate.findings;

import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.proxies.ProxyStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reports the proxies that Quorate cannot control, or that do not send writes to the primary. */
final class ProxyFindings {

    /** After a promotion, a node's topology and a proxy's route disagree until the node's next probes. */
    private static final Duration MISROUTE_GRACE = Duration.ofSeconds(10);

    /** Longer than a takeover with the default limits holds connections. */
    private static final Duration HOLD_GRACE = Duration.ofSeconds(15);

    private ProxyFindings() {}

    static List<DraftFinding> evaluate(List<ProxyStatus> proxies, Instant now) {
        return proxies.stream().flatMap(proxy -> evaluate(proxy, now).stream()).toList();
    }

    private static Optional<DraftFinding> evaluate(ProxyStatus proxy, Instant now) {
        Optional<DraftFinding> finding = switch (proxy.condition()) {
            case OK -> Optional.empty();
            case FAILING ->
                Optional.of(finding(
                        FindingCode.PROXY_FAILING,
                        proxy,
                        "cannot be controlled",
                        "Restore the proxy, or remove it from the configuration. Until then, takeovers are refused,"
                                + " and the proxy would miss a failover."));
            case MISROUTED ->
                Optional.of(finding(
                                FindingCode.PROXY_MISROUTED,
                                proxy,
                                "has a wrong route",
                                "Check that the primary is writable, and that the proxy's configuration lists it."))
                        .filter(draft -> now.isAfter(proxy.since().plus(MISROUTE_GRACE)));
            case HELD ->
                Optional.of(finding(
                                FindingCode.PROXY_HELD,
                                proxy,
                                "is still holding connections",
                                "Check that Quorate has a leader and that no takeover is stuck, or release the"
                                        + " proxy by hand."))
                        .filter(draft -> now.isAfter(proxy.since().plus(HOLD_GRACE)));
        };
        return finding.map(draft -> draft.withSubject(proxy.name()).withSince(Optional.of(proxy.since())));
    }

    private static DraftFinding finding(FindingCode code, ProxyStatus proxy, String condition, String remedy) {
        return DraftFinding.of(
                code,
                "Proxy " + proxy.name() + " (" + proxy.address() + ") " + condition + ": "
                        + proxy.problem().orElse(""),
                Actions.instruction(FindingAction.Kind.NONE, remedy));
    }
}
