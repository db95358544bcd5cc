package io.quorate.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeFleetMarkerTest {

    @Test
    void followsTheFleetAcrossARestart(@TempDir Path folder) {
        Path file = folder.resolve("cache/marker");
        LargeFleetMarker marker = new LargeFleetMarker(file);
        marker.update(1_999);
        assertThat(file).doesNotExist();
        marker.update(2_000);

        LargeFleetMarker afterRestart = new LargeFleetMarker(file);
        afterRestart.update(0);
        afterRestart.update(1_000);
        assertThat(file).exists();
        afterRestart.update(999);
        assertThat(file).doesNotExist();
    }
}
