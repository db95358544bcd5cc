package io.quorate.demo;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.demo.sandbox.FreePort;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class DemoNodesTest {

    @Test
    @Timeout(60) // Shorter than the wait for an election.
    void failsWithTheirOutputWhenTheNodesExit(@TempDir Path folder) throws IOException {
        try (DemoNodes nodes = new DemoNodes(List.of("sh", "-c", "echo cause-of-the-exit; exit 1"))) {
            nodes.start(
                    DemoConfiguration.write(folder, 3, new InstanceKey("db1", 3306), FreePort.allocate(), Map.of()));

            assertThatThrownBy(nodes::awaitLeader)
                    .isInstanceOf(DemoFailed.class)
                    .hasMessageContaining("cause-of-the-exit");
        }
    }
}
