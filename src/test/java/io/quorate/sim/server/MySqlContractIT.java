package io.quorate.sim.server;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.ServerDistribution;
import org.junit.jupiter.api.Tag;

/** Runs {@link ServerContract} on MySQL 8.4, because the tests' 8.0 build has no semi-sync plugins. */
@Tag(Rotation.TAG)
class MySqlContractIT extends ServerContract {

    @Override
    ContractServerFixture createFixture() {
        return new RealServerFixture(ServerDistribution.MYSQL_8_4);
    }
}
