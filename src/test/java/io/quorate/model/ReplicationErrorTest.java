package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationErrorTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            2003 | Can't connect to MySQL server on 'db1:3306' (110)                 | true
            2003 | Can't connect to server on 'db1' (110 "Connection timed out")     | true
            2003 | Can't connect to server on 'db1' (115)                            | true
            2003 | Can't connect to MySQL server on 'db1:3306' (111)                 | false
            2003 | Can't connect to server on 'db110' (111 "Connection refused")     | false
            1236 | Got fatal error 1236 from source when reading the binary log (110) | false
            """)
    void onlyAnUnansweredAttemptIsAConnectTimeout(int number, String message, boolean expected) {
        assertThat(new ReplicationError(number, message).isConnectTimeout()).isEqualTo(expected);
    }
}
