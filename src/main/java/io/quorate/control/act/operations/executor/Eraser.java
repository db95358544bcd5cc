package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import java.util.Optional;
import java.util.function.Supplier;

/** What the executor needs to run a {@link io.quorate.control.act.operations.plan.DestructiveStep}. Methods block. */
public interface Eraser {

    /** For plans that must not delete anything. */
    Eraser NONE = new Eraser() {
        @Override
        public Checked<Instance> admit() {
            return Checked.refused(RefusalCode.WRONG_STATE, "this plan has no permission to delete data");
        }

        @Override
        public Optional<String> runCopyHooks(Instance server) {
            return Optional.of("this plan cannot run hooks");
        }

        @Override
        public Optional<String> rewind(Supplier<Checked<Instance>> gate) {
            return admit().refusal().map(Refusal::message);
        }
    };

    /** Passes a new reading through the erasure gate. The value is the server as the gate has just seen it. */
    Checked<Instance> admit();

    /**
     * Returns why the server has no usable copy; empty on success.
     *
     * @param server the result of {@link #admit}
     */
    Optional<String> runCopyHooks(Instance server) throws ServerException;

    /**
     * Returns why the server's errant transactions have not been removed; empty on success.
     *
     * @param gate calls {@link #admit}, and checks that this node may still change the server
     */
    Optional<String> rewind(Supplier<Checked<Instance>> gate) throws ServerException;
}
