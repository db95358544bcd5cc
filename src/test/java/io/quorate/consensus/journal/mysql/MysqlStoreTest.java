package io.quorate.consensus.journal.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.StoreSettings;
import io.quorate.demo.sandbox.FreePort;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The tests that need no server. The others are in {@link io.quorate.consensus.journal.MysqlJournalIT}. */
class MysqlStoreTest {

    @Test
    void anUnreachableServerIsReportedOnOneLineWithItsAddressAndARemedy() {
        String server = "127.0.0.1:" + FreePort.allocate();
        Config config = ConfigFactory.parseMap(Map.of(
                        "kind", "mysql", "mysql.url", "jdbc:mysql://" + server + "/quorate", "mysql.user", "quorate"))
                .withFallback(ConfigFactory.defaultReference().getConfig("quorate.journal.store"));
        Throwable failure = catchThrowable(new MysqlStore(StoreSettings.from(config))::open);
        assertThat(failure)
                .isInstanceOf(JournalException.class)
                .hasMessageStartingWith("The journal in MySQL schema quorate at " + server + " failed while opening it")
                .hasMessageEndingWith(
                        "Check that the server is running and that the account has the required privileges.");
        assertThat(failure.getMessage()).hasLineCount(1);
    }
}
