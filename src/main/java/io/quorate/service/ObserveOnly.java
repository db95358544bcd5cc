package io.quorate.service;

import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.port.Ports;

/** Refuses requests that an observe-only node must not carry out. */
final class ObserveOnly {
    private ObserveOnly() {}

    static void refuseUnlessDryRun(Ports ports, Requester requester) {
        if (ports.readModel().node().isObserveOnly() && !requester.isDryRun()) {
            throw new Rejected(
                    ProblemCode.REFUSED,
                    "observe-only",
                    "ObserveOnly is set: this node changes no server and publishes no key",
                    "Use a dry run, or " + RecoveryGate.OBSERVE_ONLY.remedy() + ".");
        }
    }
}
