package io.quorate.sim.server;

import io.quorate.sandbox.ServerDistribution;

/** Runs the contract on MySQL 8.4, because the 8.0 build that the tests use has no semi-sync plugins. */
class MySqlContractIT extends ServerContract {

    @Override
    ContractServerFixture createFixture() {
        return new RealServerFixture(ServerDistribution.MYSQL_8_4);
    }
}
