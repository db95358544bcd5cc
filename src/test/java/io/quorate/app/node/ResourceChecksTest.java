package io.quorate.app.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourceChecksTest {

    @ParameterizedTest
    @CsvSource({
        "4, 0, 96,",
        "10000, 0, 1024,",
        "10000, 0, 400, MEMORY_LOW",
        "1000, 60, 256,",
        "1000, 150, 256, MEMORY_LOW"
    })
    void judgesTheHeapByTheFleetAndByTheLiveData(int servers, long liveMegabytes, long heapMegabytes, Code expected) {
        assertThat(ResourceChecks.checkMemory(servers, liveMegabytes << 20, heapMegabytes << 20)
                        .map(HealthProblem::code))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource({"100, 1024,", "600, 1024, FILE_LIMIT_LOW", "10000, 16384,", "10000, -1,"})
    void warnsBeforeTheConnectionsReachTheFileLimit(int servers, long limit, Code expected) {
        assertThat(ResourceChecks.checkFiles(servers, limit).map(HealthProblem::code))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void readsTheLimitsOfThisProcess() {
        assertThat(ResourceChecks.ofThisProcess(() -> Integer.MAX_VALUE))
                .map(check -> check.tick().orElseThrow().code())
                .containsExactly(Code.MEMORY_LOW, Code.FILE_LIMIT_LOW);
    }
}
