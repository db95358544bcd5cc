package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmSizingTest {

    @ParameterizedTest
    @CsvSource({
        "'', '', false",
        "refused failing=1s, io-error, true",
        "refused failing=20s, io-error, true",
        "refused failing=60s, io-error, false",
        "'', refused failing=1s, false"
    })
    void onlyANewFailureOfASourcePostponesACollection(String primary, String replica, boolean isPostponed) {
        String topology = "db1 primary " + primary + "\n+ db2 " + replica + "\n";

        assertThat(JvmSizing.mayFailOverSoon(Topologies.parse(topology))).isEqualTo(isPostponed);
    }
}
