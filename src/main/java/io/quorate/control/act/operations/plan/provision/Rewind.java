package io.quorate.control.act.operations.plan.provision;

import io.quorate.model.InstanceKey;
import io.quorate.model.copy.CopyOptions;
import java.util.Optional;

/**
 * {@code rejoin --rewind}: undoes the server's errant transactions, if it has any, and then lets it rejoin.
 *
 * @param isAutomatic whether the cluster's policy, and not an operator, asks for it
 */
public record Rewind(InstanceKey server, InstanceKey below, boolean isAutomatic) implements Provisioning {

    @Override
    public CopyOptions options() {
        return new CopyOptions(/* mayErase= */ true, /* isExportOptional= */ false, 0, Optional.empty(), isAutomatic);
    }

    @Override
    public boolean isRewind() {
        return true;
    }

    @Override
    public String name() {
        return "rejoin";
    }

    @Override
    public String describe() {
        return "undo the errant transactions of " + server + ", and let it rejoin below " + below;
    }
}
