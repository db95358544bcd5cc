package io.quorate.sim.server;

import io.quorate.demo.sandbox.ServerDistribution;

/** Runs {@link ServerContract} on MySQL 8.4, because the tests' 8.0 build has no semi-sync plugins. */
class MySqlContractIT extends ServerContract {

    @Override
    ContractServerFixture createFixture() {
        return new RealServerFixture(ServerDistribution.MYSQL_8_4);
    }
}
