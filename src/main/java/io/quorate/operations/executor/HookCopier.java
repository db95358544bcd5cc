package io.quorate.operations.executor;

import io.quorate.model.InstanceKey;
import io.quorate.mysql.sql.ServerException;
import java.util.Optional;

/** Carries out the step {@code RunCopyHooks}. */
@FunctionalInterface
public interface HookCopier {

    HookCopier NONE = donor -> Optional.of("this plan cannot run hooks");

    /** Blocks until the hooks have ended. Returns why the server has no usable copy; empty on success. */
    Optional<String> copy(InstanceKey donor) throws ServerException;
}
