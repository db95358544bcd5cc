package io.quorate.sim.server;

import io.quorate.demo.sandbox.ServerDistribution;

/** Runs the {@link ServerContract} tests against real MariaDB servers. */
class MariaDbContractIT extends ServerContract {

    @Override
    ContractServerFixture createFixture() {
        return new RealServerFixture(ServerDistribution.MARIADB_11_4);
    }
}
