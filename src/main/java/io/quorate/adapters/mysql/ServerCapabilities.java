package io.quorate.adapters.mysql;

import java.util.List;
import java.util.stream.Stream;

/**
 * What decides whether Quorate's statements can succeed on a server, beyond what a probe reads.
 *
 * @param grants the output of {@code SHOW GRANTS}
 * @param pluginVariables the names of variables that exist only while a semi-sync plugin or the clone plugin is loaded
 * @param connectionIds the IDs in the process list
 */
public record ServerCapabilities(List<String> grants, List<String> pluginVariables, List<Long> connectionIds) {

    public boolean hasSemiSyncSource() {
        return hasVariable("rpl_semi_sync_source", "rpl_semi_sync_master");
    }

    public boolean hasSemiSyncReplica() {
        return hasVariable("rpl_semi_sync_replica", "rpl_semi_sync_slave");
    }

    public boolean hasClonePlugin() {
        return hasVariable("clone_");
    }

    private boolean hasVariable(String... prefixes) {
        return pluginVariables.stream().anyMatch(name -> Stream.of(prefixes).anyMatch(name::startsWith));
    }
}
