package io.quorate.adapters.mysql.probe;

import static io.quorate.adapters.mysql.probe.ProbeScriptFixtures.probeScript;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.FakeSession;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.InstanceKey;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerUptimeTest {

    private static final InstanceKey KEY = new InstanceKey("db1", 3306);

    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration TOLERANCE = Duration.ofMinutes(10);

    private final Map<InstanceKey, Long> startTimes = new HashMap<>();
    private final ServerUptime uptime = new ServerUptime(KEY, startTimes);

    @ParameterizedTest
    @ValueSource(longs = {-7200, 7200})
    void aClockJumpDoesNotChangeTheUptimeWhileTheConnectionStaysOpen(long clockJumpSeconds) {
        uptime.recordReportedUptime(DAY.toSeconds());
        uptime.recordReportedUptime(DAY.toSeconds() + clockJumpSeconds);
        assertThat(uptime.current()).isBetween(DAY, DAY.plus(TOLERANCE));

        uptime.onConnectionClosed();
        uptime.recordReportedUptime(3);
        assertThat(uptime.current()).isLessThan(TOLERANCE);
    }

    @Test
    void anImpossibleUptimeCountsAsARestartOnlyAfterALostConnection() {
        uptime.recordReportedUptime(DAY.toSeconds());
        ServerUptime otherConnectionUptime = new ServerUptime(KEY, startTimes);
        otherConnectionUptime.onConnectionClosed();
        otherConnectionUptime.recordReportedUptime(Long.MAX_VALUE);
        assertThat(otherConnectionUptime.current()).isBetween(DAY, DAY.plus(TOLERANCE));

        uptime.onConnectionClosed();
        uptime.recordReportedUptime(Long.MAX_VALUE);
        assertThat(uptime.current()).isLessThan(TOLERANCE);
    }

    /** Servers print a negative uptime as an unsigned number. */
    @ParameterizedTest
    @ValueSource(strings = {"18446744073709544416", "-7200", "4294960096"})
    void aProbeTreatsANegativeUptimeAsARecentStart(String reportedUptime) throws SQLException {
        FakeSession session = FakeSession.of("8.0.31", "server_id")
                .withRows("SELECT @@global.server_id", Row.of("server_id", "7"))
                .withRows(
                        "SHOW GLOBAL STATUS LIKE 'Uptime", Row.of("variable_name", "Uptime", "value", reportedUptime));

        assertThat(probeScript(KEY, MySqlSettings.Probing.DEFAULT).run(session).uptime())
                .isBetween(Duration.ZERO, TOLERANCE);
    }
}
