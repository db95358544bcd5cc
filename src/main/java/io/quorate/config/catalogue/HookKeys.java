package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.commands;
import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.hookSets;
import static io.quorate.config.catalogue.Draft.text;

import java.util.List;

/** Commands of the operator that run around a recovery, one after another. */
final class HookKeys {

    static final List<Key> KEYS = List.of(
            text("ProcessesShellCommand", "bash").says("Shell that runs hook commands."),
            count("HookTimeoutSeconds", 60)
                    .atLeast(1)
                    .from(Origin.QUORATE)
                    .says("Default timeout of a command or webhook. Each [hook](../recovery/hooks.md#objects)"
                            + " can set its own."),
            commands("OnFailureDetectionProcesses")
                    .says("Run when a failure is detected, before the decision to recover. A failed hook aborts"
                            + " the recovery."),
            commands("PreGracefulTakeoverProcesses")
                    .says("Run before a planned takeover sets the primary read-only. A failed hook aborts the"
                            + " takeover."),
            commands("PreFailoverProcesses").says("Run before any recovery. A failed hook aborts the recovery."),
            commands("FencingProcesses")
                    .from(Origin.QUORATE)
                    .says("Run before the successor becomes writable, to fence the old primary by power,"
                            + " network or proxy. A failed hook aborts the recovery."),
            commands("PostMasterFailoverProcesses").says("Run after a primary is replaced."),
            commands("PostIntermediateMasterFailoverProcesses")
                    .says("Run after an intermediate source or Group Replication member is replaced."),
            commands("PostFailoverProcesses")
                    .says("Run after every recovery that ends with a successor, following the two lists above."),
            commands("PostUnsuccessfulFailoverProcesses").says("Run after a recovery that ends without a successor."),
            commands("PostGracefulTakeoverProcesses").says("Run at the end of a planned takeover."),
            hookSets("HookSets")
                    .from(Origin.QUORATE)
                    .says("Named sets of the lists above, selected by a cluster's"
                            + " [policy](../recovery/policies.md). A list that a set omits defaults to the top-level"
                            + " list."),
            commands("PostTakeMasterProcesses")
                    .says("Run after one server replaces another in a recovery, planned takeover or"
                            + " `take-master`. Receives the promoted and the demoted server as arguments;"
                            + " placeholders are not expanded."));

    private HookKeys() {}
}
