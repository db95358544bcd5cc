package io.quorate.sim.server;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.ServerDistribution;
import org.junit.jupiter.api.Tag;

/** Runs the {@link ServerContract} tests against real MariaDB servers. */
@Tag(Rotation.TAG)
class MariaDbContractIT extends ServerContract {

    @Override
    ContractServerFixture createFixture() {
        return new RealServerFixture(ServerDistribution.MARIADB_11_4);
    }
}
