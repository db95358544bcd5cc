package io.quorate.consensus.journal;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.ServerDistribution;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the journal tests on each MySQL and MariaDB version that this machine can start. */
@Tag(Rotation.TAG)
class MysqlJournalIT {

    @Nested
    class OnMySql80 extends MysqlContract {
        OnMySql80() {
            super(ServerDistribution.MYSQL_8_0);
        }
    }

    @Nested
    @Tag("long")
    class OnMySql57 extends MysqlContract {
        OnMySql57() {
            super(ServerDistribution.MYSQL_5_7);
        }
    }

    @Nested
    @Tag("long")
    class OnMySql9 extends MysqlContract {
        OnMySql9() {
            super(ServerDistribution.MYSQL_9);
        }
    }

    @Nested
    @Tag("long")
    class OnMariaDb1011 extends MysqlContract {
        OnMariaDb1011() {
            super(ServerDistribution.MARIADB_10_11);
        }
    }

    @Nested
    class OnMariaDb114 extends MysqlContract {
        OnMariaDb114() {
            super(ServerDistribution.MARIADB_11_4);
        }
    }
}
