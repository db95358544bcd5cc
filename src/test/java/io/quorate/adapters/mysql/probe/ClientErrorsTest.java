package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.Row;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientErrorsTest {

    /** Each probe is the increase of inserts, rollbacks, {@code ROLLBACK} statements and commits since the one before. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            every insert fails            |  5 | 90/0/0/90 50/5/0/45 10/10/0/0           | true
            a client rolls back after one |  5 | 20/40/20/0 20/40/20/0                   | true
            a long poll interval          | 60 | 20/20/0/0 20/20/0/0                     | true
            fast probes                   |  1 | 3/3/0/0 3/3/0/0 3/3/0/0 3/3/0/0 0/0/0/0 | true
            too short                     |  1 | 50/50/0/0 50/50/0/0                     | false
            a commit ends it              |  5 | 20/20/0/0 20/20/0/0 20/19/0/1           | false
            the clients have given up     |  5 | 20/20/0/0 20/20/0/0 0/0/0/0 0/0/0/0     | false
            one burst                     |  5 | 500/500/0/0 0/0/0/0                     | false
            occasional duplicate keys     |  5 | 2/2/0/0 2/2/0/0 2/2/0/0 2/2/0/0 2/2/0/0 | false
            duplicate keys among commits  |  5 | 99/98/0/1 99/98/0/1 99/98/0/1           | false
            INSERT IGNORE and a pool      |  5 | 99/0/99/0 99/0/99/0 99/0/99/0           | false
            failed inserts and a pool     |  5 | 50/50/50/0 50/50/50/0                   | true
            readers that disconnect       |  5 | 0/50/0/0 0/50/0/0 0/50/0/0              | false
            a restart                     |  5 | 20/20/0/0 -999/-999/0/0                 | false
            """)
    void insertsAreFailingIfManyFailForSecondsWithoutACommit(
            String situation, int pollSeconds, String probes, boolean expected) {
        ClientErrors errors = new ClientErrors();
        long[] totals = {1000, 1000, 1000, 1000};
        long now = 0;
        for (String probe : ("0/0/0/0 " + probes).split(" ")) {
            String[] increases = probe.split("/");
            Arrays.setAll(totals, i -> totals[i] + Long.parseLong(increases[i]));
            now += Duration.ofSeconds(pollSeconds).toNanos();
            errors.update(
                    StatusCounters.of(List.of(
                            counter("Com_insert", totals[0]),
                            counter("Handler_rollback", totals[1]),
                            counter("Com_rollback", totals[2]))),
                    List.of(Row.of("position", Long.toString(totals[3]))),
                    now);
        }

        assertThat(errors.areInsertsFailing()).as(situation).isEqualTo(expected);
    }

    static Row counter(String name, long value) {
        return Row.of("variable_name", name, "value", Long.toString(value));
    }
}
