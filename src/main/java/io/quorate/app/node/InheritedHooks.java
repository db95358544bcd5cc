package io.quorate.app.node;

import io.quorate.model.RecoveryRecord;
import io.quorate.recovery.run.OwedHooks;
import io.quorate.recovery.run.RecoveryServices;
import io.quorate.service.port.LocalMember;
import io.quorate.supervision.Supervisors;
import java.util.Optional;

/** Runs hooks that an earlier leader left, with what this node knows of the others. */
final class InheritedHooks implements Supervisors.HookDuty {

    private final RecoveryServices with;
    private final Optional<LocalMember> seat;

    InheritedHooks(RecoveryServices with, Optional<LocalMember> seat) {
        this.with = with;
        this.seat = seat;
    }

    @Override
    public void run(RecoveryRecord owed) {
        var unused = OwedHooks.run(owed, with);
    }

    @Override
    public boolean isHeard(String node) {
        return seat.stream()
                .flatMap(s -> s.group().status().members().stream())
                .anyMatch(member -> member.id().equals(node) && member.active());
    }
}
