package io.quorate.adapters.mysql.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TrialChannelIT {

    @Test
    void aLeftoverTrialChannelDoesNotKeepMariaDbFromItsSource() throws Exception {
        try (MySqlFixture fixture = new MySqlFixture();
                SandboxTopology topology = fixture.sandbox()
                        .topology(ServerDistribution.MARIADB_11_4)
                        .replicas(1)
                        .start();
                ServerWriter primary =
                        MySqlFixture.operationsGateway(topology.primary().key())) {
            InstanceKey target = topology.server("replica1").key();
            SourceChange change = new SourceChange(target, SourceChange.Positioning.MARIADB_GTID, Optional.empty());
            primary.changeSource(ChannelSettings.TRIAL_CHANNEL, change);

            primary.changeSource("", change);

            assertThat(primary.readStatus().channel("").orElseThrow().source()).isEqualTo(target);
            assertThat(topology.primary().queryColumn("SHOW ALL SLAVES STATUS", "Connection_name"))
                    .contains("");
        }
    }
}
