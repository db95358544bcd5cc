package io.quorate.model;

import java.util.List;

/** Test shorthands for {@link ServerImpairments}. */
public final class ServerImpairmentsFixtures {

    private ServerImpairmentsFixtures() {}

    public static ServerImpairments withMissingPrivileges(ServerImpairments base, List<String> missingPrivileges) {
        return new ServerImpairments(
                base.refusesClients(),
                base.applierWaitState(),
                base.heldLock(),
                missingPrivileges,
                base.queryErrors(),
                base.channelsWithoutAccount(),
                base.channelsNeverConnected(),
                base.commitStall(),
                base.lockWait());
    }
}
