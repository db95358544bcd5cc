package io.quorate.control.act.reconcile.plan;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ThreadState;
import io.quorate.model.Topologies;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoppedThreadsTest {

    enum Verdict {
        RUNNING,
        DELIBERATE,
        LASTING,
        RESTART
    }

    private static Instance replica(String keywords) {
        return Topologies.parse("db1 primary\n+ db2 " + keywords)
                .member(key("db2"))
                .flatMap(Member::instance)
                .orElseThrow();
    }

    private static Verdict verdict(StoppedThreads stopped) {
        if (stopped.threads().isEmpty()) {
            return Verdict.RUNNING;
        }
        if (stopped.isDeliberate()) {
            return Verdict.DELIBERATE;
        }
        return !stopped.mayRestartSql().and(stopped::mayRestartIo).isAllowed() ? Verdict.LASTING : Verdict.RESTART;
    }

    @ParameterizedTest
    @CsvSource({
        "io-error=2003, RUNNING",
        "io-error=2003 io-stopped, RESTART",
        "io-error=1040, RESTART",
        "sql-error=1205, RESTART",
        "sql-error=1213 io-error=2013 io-stopped, RESTART",
        "io-error=1236, LASTING",
        "io-error=13114, LASTING",
        "io-error=1045, RESTART",
        "io-error=1045 io-stopped, RESTART",
        "io-error=1045 sql-stopped, DELIBERATE",
        "io-error=1130 io-stopped, LASTING",
        "sql-error=1062, LASTING",
        "sql-error=1146, LASTING",
        "sql-error=1205 io-error=1236, LASTING",
        "stopped, DELIBERATE",
        "io-stopped, DELIBERATE",
        "sql-stopped, DELIBERATE",
        "sql-error=1205 io-stopped, DELIBERATE",
        "io-error=2003 stopped, DELIBERATE"
    })
    void classifiesErrors(String keywords, Verdict expected) {
        assertThat(verdict(StoppedThreads.of(replica(keywords)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "This was attempt 10/10, with a delay of 60 seconds between attempts. | 1   | RESTART",
                "This was attempt 9/10, with a delay of 60 seconds between attempts.  | 1   | DELIBERATE",
                "retry-time: 60  maximum-retries: 100000  message: refused            | 30  | DELIBERATE",
                "retry-time: 60  maximum-retries: 100000  message: refused            | 100 | RESTART",
                "retry-time: 1  maximum-retries: 2  message: refused                  | 1   | RESTART"
            })
    void anIoThreadWithAttemptsLeftWasStoppedDeliberately(String message, int uptimeDays, Verdict expected) {
        ReplicationChannel channel = replica("")
                .channel()
                .orElseThrow()
                .withConnectionError(new ReplicationError(2003, message))
                .withSourceAndThreads(key("db1"), ThreadState.STOPPED, ThreadState.RUNNING);
        assertThat(verdict(new StoppedThreads(channel, Duration.ofDays(uptimeDays))))
                .isEqualTo(expected);
    }
}
