package io.quorate.control.act.operations.plan.provision;

import io.quorate.model.InstanceKey;
import java.util.Optional;

/** {@code rejoin --clone}: a {@link Rebuild} that never uses hooks. */
public record RejoinByClone(InstanceKey server, InstanceKey below, CopyOptions options) implements Provisioning {

    /** The command has no {@code --discard-errant}, because asking for it accepts the loss of errant transactions. */
    public static RejoinByClone requested(InstanceKey server, InstanceKey below) {
        return new RejoinByClone(
                server,
                below,
                new CopyOptions(
                        /* mayErase= */ true,
                        /* isExportOptional= */ true,
                        0,
                        Optional.empty(),
                        /* isAutomatic= */ false));
    }

    @Override
    public String name() {
        return "rejoin";
    }

    @Override
    public String describe() {
        return "replace ALL DATA of " + server + " with a clone, and let it rejoin below " + below;
    }
}
