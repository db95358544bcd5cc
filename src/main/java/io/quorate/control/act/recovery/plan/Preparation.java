package io.quorate.control.act.recovery.plan;

import java.util.function.Function;

/**
 * The result of preparing a failover: the steps that stop the replicas' I/O threads ({@code Freeze}), or the reasons
 * why the failover cannot start ({@code Refusal}).
 */
public sealed interface Preparation permits Freeze, Refusal {

    <T> T foldPreparation(Function<Freeze, T> freeze, Function<Refusal, T> refusal);
}
