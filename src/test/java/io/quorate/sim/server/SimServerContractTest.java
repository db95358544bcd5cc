package io.quorate.sim.server;

import org.junit.jupiter.api.Nested;

/** Runs {@link ServerContract} on simulated servers. */
class SimServerContractTest {

    @Nested
    class MySql extends ServerContract {
        @Override
        ContractServerFixture createFixture() {
            return new SimServerFixture(Flavor.MYSQL);
        }
    }

    @Nested
    class MariaDb extends ServerContract {
        @Override
        ContractServerFixture createFixture() {
            return new SimServerFixture(Flavor.MARIADB);
        }
    }
}
