package io.quorate.config.keys;

import java.util.List;
import java.util.Map;

/** Keys for the operator's hooks, which run one after another around a recovery. */
public final class HookKeys {

    static final Area AREA = new Area("Hooks");

    public static final Key<String> PROCESSES_SHELL_COMMAND =
            AREA.text("ProcessesShellCommand", "bash").doc("Shell that runs hook commands.");
    public static final Key<Integer> HOOK_TIMEOUT_SECONDS = AREA.nonNegativeInteger("HookTimeoutSeconds", 60)
            .atLeast(1)
            .from(Origin.QUORATE)
            .doc("Default timeout of a command or webhook. Each [hook](recovery/hooks.md#objects) can set"
                    + " its own timeout.");
    public static final Key<List<?>> ON_FAILURE_DETECTION_PROCESSES = AREA.commands("OnFailureDetectionProcesses")
            .doc("Run when a failure is detected, before the decision to recover. A failed hook aborts"
                    + " the recovery.");
    public static final Key<List<?>> PRE_GRACEFUL_TAKEOVER_PROCESSES = AREA.commands("PreGracefulTakeoverProcesses")
            .doc("Run before a planned takeover sets the primary read-only. A failed hook aborts the" + " takeover.");
    public static final Key<List<?>> PRE_FAILOVER_PROCESSES = AREA.commands("PreFailoverProcesses")
            .doc("Run before every recovery except a semi-sync adjustment. A failed hook aborts the recovery.");
    public static final Key<List<?>> FENCING_PROCESSES = AREA.commands("FencingProcesses")
            .from(Origin.QUORATE)
            .doc("Run before the new primary becomes writable, to isolate the old primary: for example, to"
                    + " power it off, block its network or remove it from a proxy. A failed hook aborts the"
                    + " recovery.");
    public static final Key<List<?>> POST_MASTER_FAILOVER_PROCESSES =
            AREA.commands("PostMasterFailoverProcesses").doc("Run after a primary is replaced.");
    public static final Key<List<?>> POST_INTERMEDIATE_MASTER_FAILOVER_PROCESSES = AREA.commands(
                    "PostIntermediateMasterFailoverProcesses")
            .doc("Run after an intermediate source or Group Replication member is replaced.");
    public static final Key<List<?>> POST_FAILOVER_PROCESSES = AREA.commands("PostFailoverProcesses")
            .doc("Run after every recovery that ends with a successor (a server that replaces the failed"
                    + " server). These hooks run after `PostMasterFailoverProcesses` or"
                    + " `PostIntermediateMasterFailoverProcesses`.");
    public static final Key<List<?>> POST_UNSUCCESSFUL_FAILOVER_PROCESSES = AREA.commands(
                    "PostUnsuccessfulFailoverProcesses")
            .doc("Run after a recovery that ends without a successor.");
    public static final Key<List<?>> POST_GRACEFUL_TAKEOVER_PROCESSES =
            AREA.commands("PostGracefulTakeoverProcesses").doc("Run at the end of a planned takeover.");
    public static final Key<Map<String, ?>> HOOK_SETS = AREA.hookSets("HookSets")
            .from(Origin.QUORATE)
            .doc("Named sets of hooks. A cluster's [policy](../recovery/policies.md) selects a set. If the"
                    + " set omits a key such as `PostFailoverProcesses`, the top-level key of that name applies.");
    public static final Key<List<?>> POST_TAKE_MASTER_PROCESSES = AREA.commands("PostTakeMasterProcesses")
            .doc("Run after one server replaces another in a recovery, planned takeover or `take-master`."
                    + " The hook receives the promoted and the demoted server as arguments; placeholders are not"
                    + " expanded.");

    public static final Key<List<?>> COPY_PROCESSES = AREA.commands("CopyProcesses")
            .from(Origin.QUORATE)
            .doc("[Copy a donor's data](replicas.md#copy-hooks) to a server that has no clone plugin, for"
                    + " `add-replica` and `rebuild`. The default timeout is two days.");

    public static final Key<List<?>> RESTART_PROCESSES = AREA.commands("RestartProcesses")
            .from(Origin.QUORATE)
            .doc("[Restart or upgrade one server](rolling-restart.md#the-hook) in a rolling restart. Without this hook,"
                    + " Quorate runs `RESTART`. The default timeout is one hour.");

    private HookKeys() {}
}
