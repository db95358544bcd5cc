package io.quorate.adapters.mysql;

import io.quorate.config.keys.TopologyKeys;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.ServerGrant;

/** Provides for the write probe on sandbox servers, as {@code quorate prepare} does. */
public final class WriteProbeFixtures {

    public static final WriteProbeTable TABLE =
            WriteProbeTable.parse(TopologyKeys.WRITE_PROBE_TABLE.defaultValue()).orElseThrow();

    private WriteProbeFixtures() {}

    public static void prepare(SandboxServer primary) {
        primary.execute(
                TABLE.createSchemaSql(), TABLE.createTableSql(), ServerGrant.WRITE_PROBE.advice() + " TO quorate@'%'");
    }
}
