package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.ReplicationError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplierErrorsTest {

    private static final String GTID = "230ea8ea-81e3-11e4-972a-e25ec4bd140a:tag:5";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            1062  | crm.users | false | Could not execute Write_rows_v1 event on table crm.users; Duplicate entry 'alice; x' for key 'a'
            1062  | crm.users | true  | WORKER; Could not execute Write_rows event on table crm.users; Duplicate entry 'alice' for key 'a'
            1062  |           | true  | Coordinator stopped because there were error(s) in the worker(s). The most recent failure being: WORKER. See error log
            1062  |           | true  | WORKER; Error 'Duplicate entry 'alice'' on query. Default database: ''. Query: 'INSERT INTO t VALUES ("alice")'
            1062  |           | false | Error 'Duplicate entry 'Could not execute x event on table alice;'' on query. Query: 'WORKER; '
            1146  | crm.users | false | Error executing row event: 'Table 'crm.users' doesn't exist'
            13146 | crm.users | true  | WORKER; Column 1 of table 'crm.users' cannot be converted from type 'int' to type 'char'
            1366  |           | false | Falscher Wert alice
            """)
    void keepsOnlyTheNumberTheTableAndTheTransaction(int number, String table, boolean hasGtid, String text) {
        String worker = "Worker 1 failed executing transaction '" + GTID + "' at source log bin.000001, end_log_pos 9";

        ReplicationError error =
                ApplierErrors.withoutValues(new ReplicationError(number, text.replace("WORKER", worker)));

        assertThat(error.number()).isEqualTo(number);
        assertThat(error.message())
                .contains(Integer.toString(number), table == null ? "" : table)
                .doesNotContain("alice");
        assertThat(error.message().contains("transaction '" + GTID + "'")).isEqualTo(hasGtid);
    }

    @Test
    void addsNoTextIfThereIsNoError() {
        assertThat(ApplierErrors.withoutValues(ReplicationError.NONE)).isEqualTo(ReplicationError.NONE);
    }
}
